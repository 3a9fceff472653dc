//! Generates login attempts: mostly with invalid credentials, sometimes as another valid account.
//! Concurrent requests may change the outcome. It must not use the PRNG streams of requests.

use std::rc::Rc;

use vsr::login::{Credentials, LoginRefusal};

use super::pick;
use crate::prng::Rng;
use crate::workload::audit::accounts::Accounts;

/// Percentage of login attempts that are meant to be rejected.
const REFUSED_PERCENT: u32 = 70;
/// The login errors that can be provoked deterministically, without a race.
const REFUSALS: [LoginRefusal; 4] = [
    LoginRefusal::UnknownUser,
    LoginRefusal::WrongPassword,
    LoginRefusal::UnknownToken,
    LoginRefusal::ExpiredToken,
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GeneratedLogin {
    /// The client uses these credentials from now on.
    Switch(Credentials),
    /// The client tries these credentials once, and keeps its current account.
    TryOut(Credentials),
}

/// Generates a login attempt, using a wrong password if the chosen error is not possible now.
pub(in crate::workload) fn generate(
    accounts: &Accounts,
    now_micros: u64,
    rng: &mut Rng,
) -> Option<GeneratedLogin> {
    if rng.below(100) >= REFUSED_PERCENT {
        return pick(&accounts.valid_credentials(now_micros), rng).map(GeneratedLogin::Switch);
    }
    let credentials = match pick(&REFUSALS, rng)? {
        LoginRefusal::UnknownUser => pick(&accounts.deleted_user_credentials(), rng),
        LoginRefusal::UnknownToken => pick(&accounts.deleted_token_credentials(), rng),
        LoginRefusal::ExpiredToken => pick(&accounts.expired_token_credentials(now_micros), rng),
        LoginRefusal::WrongPassword | LoginRefusal::Changed => None,
    };
    let credentials = match credentials {
        Some(credentials) => credentials,
        None => Credentials::Password {
            name: pick(&accounts.user_names(), rng)?,
            password: Rc::from(rng.next_u64().to_le_bytes()),
        },
    };
    Some(GeneratedLogin::TryOut(credentials))
}
