//! Generates login attempts for a chosen outcome: mostly invalid credentials, and sometimes another valid
//! account. Concurrent requests may change the outcome. It must not draw from the PRNG streams of requests.

use std::rc::Rc;

use super::pick;
use crate::prng::Rng;
use crate::vsr::login::{Credentials, LoginRefusal};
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
pub enum GeneratedLogin {
    /// The client uses these credentials from now on.
    Switch(Credentials),
    /// The client tries these credentials once, and keeps its current account.
    TryOut(Credentials),
}

/// Generates a login attempt. Falls back to a wrong password if the chosen error is impossible in
/// the current state.
pub(in crate::workload) fn generate(
    accounts: &Accounts,
    now_micros: u64,
    rng: &mut Rng,
) -> Option<GeneratedLogin> {
    if rng.below(100) >= REFUSED_PERCENT {
        return pick(&accounts.valid_credentials(now_micros), rng).map(GeneratedLogin::Switch);
    }
    let proof = match pick(&REFUSALS, rng)? {
        LoginRefusal::UnknownUser => pick(&accounts.deleted_user_credentials(), rng),
        LoginRefusal::UnknownToken => pick(&accounts.deleted_token_credentials(), rng),
        LoginRefusal::ExpiredToken => pick(&accounts.expired_token_credentials(now_micros), rng),
        LoginRefusal::WrongPassword | LoginRefusal::Changed => None,
    };
    let proof = match proof {
        Some(proof) => proof,
        None => Credentials::Password {
            name: pick(&accounts.user_names(), rng)?,
            password: Rc::from(rng.next_u64().to_le_bytes()),
        },
    };
    Some(GeneratedLogin::TryOut(proof))
}
