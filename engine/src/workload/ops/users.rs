//! Generates user and access token requests. They carry random hashes, or plaintext secrets when
//! the login layer is enabled. Only users that the workload created are renamed, deleted or given a
//! new password.

use std::rc::Rc;

use vsr::ids::UserId;
use vsr::machine::metadata::{Command, Password, ROOT, TOKENS_MAX, USERS_MAX};

use super::{RequestBuilder, is_created_by_workload, pick};
use crate::prng::Rng;
use crate::workload::outcome::Outcome;

/// Length of a generated hash or salt.
const SECRET_BYTES: usize = 16;
/// A generated token that expires is valid for 1 to 1,000 of these steps.
const EXPIRY_STEP_MICROS: u64 = 100_000;

impl RequestBuilder<'_> {
    pub(super) fn create_user(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let is_full = self.model.users.len() >= USERS_MAX;
        let name = match target {
            Outcome::Success if !is_full => self.unused_name.as_str(),
            Outcome::UsersFull if is_full => self.unused_name.as_str(),
            Outcome::NameTaken => pick(&self.user_names(None), rng)?,
            _ => return None,
        };
        let (hash, salt) = (random_secret(rng), random_secret(rng));
        let command = Command::CreateUser {
            name,
            password: Password {
                hash: &hash,
                salt: &salt,
            },
            permissions: random_permissions(rng),
        };
        Some(command.encode())
    }

    pub(super) fn update_user(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let user = self.pick_user_for(target, rng)?;
        let name = match target {
            Outcome::NameTaken => pick(&self.user_names(Some(user)), rng)?,
            _ => self.unused_name.as_str(),
        };
        let command = Command::UpdateUser {
            user,
            name,
            permissions: random_permissions(rng),
        };
        Some(command.encode())
    }

    pub(super) fn change_password(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let user = self.pick_user_for(target, rng)?;
        let (mut current, hash, salt) = (
            random_secret(rng).to_vec(),
            random_secret(rng),
            random_secret(rng),
        );
        if target == Outcome::Success {
            let row = self.model.users.iter().find(|row| row.id == user)?;
            current = self.credential_for(&row.hash)?;
        }
        let command = Command::ChangePassword {
            user,
            current_hash: &current,
            password: Password {
                hash: &hash,
                salt: &salt,
            },
        };
        Some(command.encode())
    }

    pub(super) fn delete_user(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let user = self.pick_user_for(target, rng)?;
        Some(Command::DeleteUser { user }.encode())
    }

    pub(super) fn create_token(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let tokens = &self.model.tokens;
        let is_full = tokens.len() >= TOKENS_MAX;
        let existing: Vec<_> = tokens
            .iter()
            .map(|row| (row.user, &row.name, &row.hash))
            .collect();
        let user = match target {
            Outcome::UserNotFound => self.missing_user(rng),
            _ => pick(&self.users(), rng)?,
        };
        let hash = random_secret(rng);
        let taken_token;
        let (user, name, hash) = match target {
            Outcome::Success if is_full => return None,
            Outcome::TokensFull if !is_full => return None,
            Outcome::NameTaken => {
                let (of, name, _) = pick(&existing, rng)?;
                (of, name.as_str(), &hash[..])
            }
            Outcome::TokenTaken => {
                let (_, _, taken) = pick(&existing, rng)?;
                taken_token = self.credential_for(taken)?;
                (user, self.unused_name.as_str(), taken_token.as_slice())
            }
            _ => (user, self.unused_name.as_str(), &hash[..]),
        };
        let command = Command::CreateToken {
            user,
            name,
            hash,
            expiry_micros: self.random_expiry(target, rng),
        };
        Some(command.encode())
    }

    pub(super) fn delete_token(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let own = self
            .model
            .tokens
            .iter()
            .filter(|row| is_created_by_workload(&row.name));
        let own: Vec<_> = own.map(|row| (row.user, row.name.as_str())).collect();
        let (user, name) = match target {
            Outcome::UserNotFound => (self.missing_user(rng), self.unused_name.as_str()),
            Outcome::TokenNotFound => (pick(&self.users(), rng)?, self.unused_name.as_str()),
            _ => pick(&own, rng)?,
        };
        Some(Command::DeleteToken { user, name }.encode())
    }

    /// Returns what a client sends to match a stored hash: the secret with logins, else the hash.
    fn credential_for(&self, hash: &[u8]) -> Option<Vec<u8>> {
        match self.accounts {
            None => Some(hash.to_vec()),
            Some(accounts) => accounts.secret_of(hash).map(|secret| secret.to_vec()),
        }
    }

    /// Picks a missing user, root, or a workload-created user, whichever `target` requires.
    fn pick_user_for(&self, target: Outcome, rng: &mut Rng) -> Option<UserId> {
        match target {
            Outcome::UserNotFound => Some(self.missing_user(rng)),
            Outcome::RootProtected => Some(ROOT),
            _ => pick(&self.workload_users(), rng),
        }
    }

    fn user_names(&self, except: Option<UserId>) -> Vec<&str> {
        let rows = self.model.users.iter();
        rows.filter(|row| Some(row.id) != except)
            .map(|row| row.name.as_str())
            .collect()
    }

    /// Picks a future expiry time or none, or a past time if `target` is `Expired`.
    fn random_expiry(&self, target: Outcome, rng: &mut Rng) -> Option<u64> {
        if target == Outcome::Expired {
            return Some(1);
        }
        let steps = u64::from(rng.between(0, 1_000));
        let now = self.model.now_micros;
        (steps > 0 && now > 0).then(|| now.saturating_add(steps * EXPIRY_STEP_MICROS))
    }
}

fn random_secret(rng: &mut Rng) -> [u8; SECRET_BYTES] {
    let mut secret = [0; SECRET_BYTES];
    for chunk in secret.chunks_mut(8) {
        let word = rng.next_u64().to_le_bytes();
        chunk.copy_from_slice(&word[..chunk.len()]);
    }
    secret
}

fn random_permissions(rng: &mut Rng) -> u8 {
    u8::try_from(rng.below(256)).unwrap_or(0)
}
