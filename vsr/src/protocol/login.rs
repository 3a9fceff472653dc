//! The login messages between a client and a replica. `shard::auth` checks the credentials.

use std::rc::Rc;

use serde::Serialize;

use crate::digest::{checksum_bytes, mix};
use crate::ids::{ClientId, Op, UserId};

/// A client's request to authenticate to a replica as a user.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Login {
    pub client: ClientId,
    /// The sequence number of this attempt among the client's logins at all replicas.
    pub number: u64,
    pub proof: Credentials,
}

/// A login's plaintext credentials. They must never reach the log or a state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub enum Credentials {
    Password { name: Rc<str>, password: Rc<[u8]> },
    Token { token: Rc<[u8]> },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum LoginRefusal {
    UnknownUser = 0,
    WrongPassword = 1,
    UnknownToken = 2,
    ExpiredToken = 3,
    /// The user, password or token changed while the credentials were being checked.
    Changed = 4,
}

impl LoginRefusal {
    /// All refusal reasons, in numeric order.
    pub const ALL: [Self; 5] = [
        Self::UnknownUser,
        Self::WrongPassword,
        Self::UnknownToken,
        Self::ExpiredToken,
        Self::Changed,
    ];

    /// Returns the position in [`LoginRefusal::ALL`].
    #[must_use]
    pub const fn index(self) -> usize {
        self as usize
    }
}

/// The outcome of a login with all the inputs of the decision, so that the auditor can repeat it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoginOutcome {
    pub login: Rc<Login>,
    /// The last executed metadata op at the first lookup of the user.
    pub since: Op,
    /// The last executed metadata op at the second lookup, after the credentials were checked.
    pub at: Op,
    /// The replica's wall-clock time at the check.
    pub now_micros: u64,
    /// The authenticated user, or the reason for the refusal.
    pub answer: Result<UserId, LoginRefusal>,
}

impl Login {
    pub(super) fn mix_into(&self, hash: u64) -> u64 {
        let (name, secret) = match &self.proof {
            Credentials::Password { name, password } => (name.as_bytes(), password),
            Credentials::Token { token } => (&[][..], token),
        };
        let words = [
            u64::from(self.client.0),
            self.number,
            checksum_bytes(name).0,
            checksum_bytes(secret).0,
        ];
        words.into_iter().fold(hash, mix)
    }
}

/// Encodes a login result as one word, for hashing.
pub(super) fn login_result_word(answer: Result<UserId, LoginRefusal>) -> u64 {
    match answer {
        Ok(user) => u64::from(user.0) << 8,
        Err(refusal) => refusal as u64,
    }
}
