//! Generates login attempts for a chosen outcome: mostly invalid credentials, and sometimes another valid
//! account. Concurrent requests may change the outcome. It must not draw from the PRNG streams of requests.

use std::rc::Rc;

use super::pick;
use crate::prng::Rng;
use crate::vsr::login::{LoginRefusal, Proof};
use crate::workload::audit::accounts::Accounts;

/// Percentage of login attempts that are meant to be rejected.
const REFUSED_PERCENT: u32 = 70;
/// The login errors that can be provoked without winning a race.
const REFUSALS: [LoginRefusal; 4] = [
    LoginRefusal::UnknownUser,
    LoginRefusal::WrongPassword,
    LoginRefusal::UnknownToken,
    LoginRefusal::ExpiredToken,
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DrawnLogin {
    /// The client uses these credentials from now on.
    Switch(Proof),
    /// The client tries these credentials once, and keeps its current account.
    TryOut(Proof),
}

/// Generates a login attempt. Falls back to a wrong password if the chosen error is impossible in
/// the current state.
pub(in crate::workload) fn draw(
    accounts: &Accounts,
    now_micros: u64,
    rng: &mut Rng,
) -> Option<DrawnLogin> {
    if rng.below(100) >= REFUSED_PERCENT {
        return pick(&accounts.good(now_micros), rng).map(DrawnLogin::Switch);
    }
    let proof = match pick(&REFUSALS, rng)? {
        LoginRefusal::UnknownUser => pick(&accounts.of_gone_users(), rng),
        LoginRefusal::UnknownToken => pick(&accounts.of_gone_tokens(), rng),
        LoginRefusal::ExpiredToken => pick(&accounts.of_expired_tokens(now_micros), rng),
        LoginRefusal::WrongPassword | LoginRefusal::Changed => None,
    };
    let proof = match proof {
        Some(proof) => proof,
        None => Proof::Password {
            name: pick(&accounts.names(), rng)?,
            password: Rc::from(rng.next_u64().to_le_bytes()),
        },
    };
    Some(DrawnLogin::TryOut(proof))
}
