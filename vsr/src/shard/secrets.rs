//! Hashes passwords and access tokens with Argon2id, using parameters cheap enough to simulate
//! thousands of logins. A salt depends only on the seed and the secret, so a retried request hashes
//! to the same bytes on every replica.

use std::rc::Rc;

use argon2::{Algorithm, Argon2, Block, Params, Version};

use crate::digest::checksum_bytes;
use crate::machine::metadata::{Command, Password, StoredPassword};
use crate::prng::{self, Rng};

/// Argon2's memory cost in KiB: the minimum for one lane.
const MEMORY_KIB: u32 = Params::MIN_M_COST;
const PASSES: u32 = 1;
const LANES: u32 = 1;
const HASH_BYTES: usize = 16;
const SALT_BYTES: usize = 16;

/// The PRNG key of the salt that all tokens share, so that a token can be looked up by hash.
const TOKEN_SALT_KEY: [u64; 2] = [1, 0];
/// The first word of the PRNG key for password salts, which separates them from the token salt.
const PASSWORD_SALT_KEY: u64 = 2;

/// Hashes passwords and tokens, with the same results on every replica.
#[derive(Clone, Copy, Debug)]
pub struct SecretHasher {
    seed: u64,
}

/// A request body in which plaintext secrets have been replaced by hashes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HashedBody {
    /// The body to store in the log.
    pub body: Rc<[u8]>,
    /// The new secrets that were hashed, each with its hash.
    pub hashed: Vec<HashedSecret>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HashedSecret {
    pub secret: Rc<[u8]>,
    pub hash: Rc<[u8]>,
}

impl SecretHasher {
    /// Creates a hasher whose salts are derived from `seed`.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self { seed }
    }

    /// Returns the salt and hash to store for a new password.
    #[must_use]
    pub fn hash_password(self, password: &[u8]) -> StoredPassword {
        let salt = self.salt([PASSWORD_SALT_KEY, checksum_bytes(password).0]);
        StoredPassword {
            hash: hash_salted(password, &salt),
            salt: Rc::from(salt),
        }
    }

    /// Returns the hash to store for an access token.
    #[must_use]
    pub(crate) fn hash_token(self, token: &[u8]) -> Rc<[u8]> {
        hash_salted(token, &self.salt(TOKEN_SALT_KEY))
    }

    /// Replaces the plaintext secrets in a metadata command with hashes, so that they never reach
    /// the log. Any salt that the client sent is ignored. Returns `None` if the command has no
    /// secrets.
    #[must_use]
    pub fn hash_secrets(self, body: &[u8]) -> Option<HashedBody> {
        let mut hashed = Vec::new();
        let mut keep = |hash: &Rc<[u8]>, secret: &[u8]| {
            hashed.push(HashedSecret {
                secret: Rc::from(secret),
                hash: Rc::clone(hash),
            });
        };
        let body = match Command::decode(body).ok()? {
            Command::CreateUser {
                name,
                password,
                permissions,
            } => {
                let stored = self.hash_password(password.hash);
                keep(&stored.hash, password.hash);
                let password = as_command(&stored);
                Command::CreateUser {
                    name,
                    password,
                    permissions,
                }
                .encode()
            }
            Command::ChangePassword {
                user,
                current_hash,
                password,
            } => {
                let current = self.hash_password(current_hash);
                let stored = self.hash_password(password.hash);
                keep(&stored.hash, password.hash);
                Command::ChangePassword {
                    user,
                    current_hash: &current.hash,
                    password: as_command(&stored),
                }
                .encode()
            }
            Command::CreateToken {
                user,
                name,
                hash,
                expiry_micros,
            } => {
                let stored = self.hash_token(hash);
                keep(&stored, hash);
                Command::CreateToken {
                    user,
                    name,
                    hash: &stored,
                    expiry_micros,
                }
                .encode()
            }
            _ => return None,
        };
        Some(HashedBody { body, hashed })
    }

    fn salt(self, key: [u64; 2]) -> [u8; SALT_BYTES] {
        let mut rng = Rng::keyed(self.seed, prng::SALT, key);
        let mut salt = [0; SALT_BYTES];
        for chunk in salt.as_chunks_mut().0 {
            *chunk = rng.next_u64().to_le_bytes();
        }
        salt
    }
}

/// Returns whether `password` matches the stored hash. The comparison need not be constant-time,
/// because clients observe only virtual time.
#[must_use]
pub(crate) fn verify_password(password: &[u8], stored: &StoredPassword) -> bool {
    hash(password, &stored.salt).is_ok_and(|given| given[..] == *stored.hash)
}

/// Fails only for a salt shorter than Argon2 allows, which this module never generates.
fn hash(secret: &[u8], salt: &[u8]) -> Result<[u8; HASH_BYTES], argon2::Error> {
    let params = Params::new(MEMORY_KIB, PASSES, LANES, Some(HASH_BYTES))?;
    let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let mut memory = [Block::new(); MEMORY_KIB as usize];
    let mut out = [0; HASH_BYTES];
    argon2.hash_password_into_with_memory(secret, salt, &mut out, &mut memory)?;
    Ok(out)
}

/// Like `hash`, but infallible, because a generated salt is always long enough.
fn hash_salted(secret: &[u8], salt: &[u8; SALT_BYTES]) -> Rc<[u8]> {
    Rc::from(hash(secret, salt).expect("constant parameters and a salt of 16 bytes"))
}

fn as_command(stored: &StoredPassword) -> Password<'_> {
    Password {
        hash: &stored.hash,
        salt: &stored.salt,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::UserId;

    const SECRETS: SecretHasher = SecretHasher { seed: 9 };

    #[test]
    fn only_the_right_password_matches_its_hash() {
        let stored = SECRETS.hash_password(b"root");
        assert!(verify_password(b"root", &stored));
        assert!(!verify_password(b"toor", &stored));
        assert!(!verify_password(b"", &stored));
        assert_eq!((stored.hash.len(), stored.salt.len()), (16, 16));
    }

    #[test]
    fn empty_password_does_not_match_a_user_without_one() {
        // With logins disabled, the root user has neither a hash nor a salt.
        assert!(!verify_password(b"", &StoredPassword::default()));
    }

    #[test]
    fn hashes_are_argon2id_on_every_target() {
        let hex = |bytes: &[u8]| -> String { bytes.iter().map(|it| format!("{it:02x}")).collect() };
        let stored = SECRETS.hash_password(b"root");
        assert_eq!(hex(&stored.hash), PINNED);
    }

    const PINNED: &str = "2c9189c921cd25c087c8788a2d354a6f";

    #[test]
    fn request_hashing_is_repeatable_and_depends_on_the_seed() {
        let plain = Command::CreateUser {
            name: "ann",
            password: Password {
                hash: b"secret",
                salt: b"from the client",
            },
            permissions: 3,
        }
        .encode();
        let redacted = SECRETS.hash_secrets(&plain).unwrap();
        assert_eq!(SECRETS.hash_secrets(&plain).unwrap(), redacted);
        assert_ne!(
            SecretHasher::new(10).hash_secrets(&plain).unwrap().body,
            redacted.body
        );
        let stored = SECRETS.hash_password(b"secret");
        let expected = Command::CreateUser {
            name: "ann",
            password: as_command(&stored),
            permissions: 3,
        };
        assert_eq!(Command::decode(&redacted.body), Ok(expected));
        let (secret, hash) = (Rc::from(*b"secret"), stored.hash);
        assert_eq!(redacted.hashed, [HashedSecret { secret, hash }]);
    }

    #[test]
    fn hashed_request_contains_no_plaintext_secret() {
        let password = Password {
            hash: b"new-secret",
            salt: b"",
        };
        let user = UserId(2);
        let commands = [
            Command::CreateUser {
                name: "ann",
                password,
                permissions: 3,
            },
            Command::ChangePassword {
                user,
                current_hash: b"old-secret",
                password,
            },
            Command::CreateToken {
                user,
                name: "key",
                hash: b"token-secret",
                expiry_micros: None,
            },
        ];
        for command in commands {
            let redacted = SECRETS.hash_secrets(&command.encode()).unwrap().body;
            let shows = redacted.windows(6).any(|part| part == b"secret");
            assert!(!shows, "{command:?}");
        }
        assert_eq!(
            SECRETS.hash_secrets(&Command::DeleteUser { user }.encode()),
            None
        );
        assert_eq!(SECRETS.hash_secrets(b"no command"), None);
    }
}
