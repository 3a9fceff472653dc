//! Logins are audited against the users and tokens that the replica had at the time.

use vsr::ids::{ClientId, GROUP_METADATA};
use vsr::login::Login;
use vsr::machine::Genesis;
use vsr::machine::metadata::{Command, Password, StoredPassword};
use vsr::message::Header;

use super::*;

/// A fake hash that reverses the secret.
fn hash(secret: &str) -> Rc<[u8]> {
    secret.bytes().rev().collect()
}

pub(in crate::workload::audit) struct Fixture {
    model: MetadataModel,
    pub(in crate::workload::audit) accounts: Accounts,
    pub(in crate::workload::audit) op: Op,
}

impl Fixture {
    pub(in crate::workload::audit) fn new() -> Self {
        let root_password = StoredPassword {
            hash: hash("root"),
            salt: Rc::from([]),
        };
        let model = MetadataModel::new(&Genesis {
            root_password,
            ..Genesis::default()
        });
        Self {
            accounts: Accounts::new(&model, &Rc::from(*b"root")),
            model,
            op: Op(0),
        }
    }

    pub(in crate::workload::audit) fn record_secret(&mut self, secret: &str) -> Rc<[u8]> {
        let hash = hash(secret);
        let secret = Rc::from(secret.as_bytes());
        self.accounts.record_secret(&hash, &secret, self.op);
        hash
    }

    pub(in crate::workload::audit) fn apply(&mut self, command: Command<'_>) {
        self.op = self.op.next();
        let header = Header {
            op: self.op,
            timestamp_micros: self.op.0,
            ..Header::root(GROUP_METADATA)
        };
        self.model.apply(&header, &command.encode());
        self.accounts.update(self.op, &self.model);
    }

    pub(in crate::workload::audit) fn create_user(&mut self, name: &str, secret: &str) {
        let hash = self.record_secret(secret);
        self.apply(Command::CreateUser {
            name,
            password: Password {
                hash: &hash,
                salt: b"",
            },
            permissions: 0,
        });
    }

    /// Whether the auditor rejects `answer` for a login that ran from op `since` to op `at`.
    fn audit_rejects(
        &mut self,
        proof: &Credentials,
        (since, at): (u64, u64),
        answer: Result<u32, LoginRefusal>,
    ) -> bool {
        let before = self.accounts.logins_checked();
        let login = Login {
            client: ClientId(0),
            number: 1,
            proof: proof.clone(),
        };
        let judged = LoginOutcome {
            login: Rc::new(login),
            since: Op(since),
            at: Op(at),
            now_micros: 500,
            answer: answer.map(UserId),
        };
        let is_wrong = self.accounts.check_login(&judged).is_some();
        assert_eq!(self.accounts.logins_checked(), before + 1);
        is_wrong
    }
}

pub(in crate::workload::audit) fn password(name: &str, password: &str) -> Credentials {
    Credentials::Password {
        name: Rc::from(name),
        password: Rc::from(password.as_bytes()),
    }
}

pub(in crate::workload::audit) fn token(token: &str) -> Credentials {
    Credentials::Token {
        token: Rc::from(token.as_bytes()),
    }
}

#[test]
fn login_is_checked_at_the_op_the_replica_had_executed() {
    let mut fixture = Fixture::new();
    fixture.create_user("ann", "secret");
    fixture.apply(Command::DeleteUser { user: UserId(2) });
    let ann = password("ann", "secret");
    let (unknown, changed) = (LoginRefusal::UnknownUser, LoginRefusal::Changed);
    // A lagging replica correctly accepts a user that other replicas have already deleted.
    for (ops, answer) in [
        ((0, 0), Err(unknown)),
        ((1, 1), Ok(2)),
        ((2, 2), Err(unknown)),
        ((0, 1), Err(changed)),
        ((1, 2), Err(changed)),
    ] {
        assert!(!fixture.audit_rejects(&ann, ops, answer), "{ops:?}");
        for other in [Ok(1), Err(LoginRefusal::WrongPassword)] {
            assert!(fixture.audit_rejects(&ann, ops, other), "{ops:?}");
        }
    }
    assert!(fixture.audit_rejects(&ann, (2, 2), Ok(2)), "a deleted user");
    assert!(
        fixture.audit_rejects(&ann, (1, 2), Ok(2)),
        "deleted during the login"
    );
}

#[test]
fn wrong_password_and_expired_token_must_be_rejected() {
    let mut fixture = Fixture::new();
    let root = password("root", "toor");
    assert!(fixture.audit_rejects(&root, (0, 0), Ok(1)));
    assert!(!fixture.audit_rejects(&root, (0, 0), Err(LoginRefusal::WrongPassword)));
    for (name, secret, expiry) in [("old", "short", 500), ("new", "long", 501)] {
        let hash = fixture.record_secret(secret);
        fixture.apply(Command::CreateToken {
            user: UserId(1),
            name,
            hash: &hash,
            expiry_micros: Some(expiry),
        });
    }
    assert!(fixture.audit_rejects(&token("short"), (2, 2), Ok(1)));
    assert!(!fixture.audit_rejects(&token("short"), (2, 2), Err(LoginRefusal::ExpiredToken)));
    assert!(!fixture.audit_rejects(&token("long"), (2, 2), Ok(1)));
    assert!(fixture.audit_rejects(&token("none"), (2, 2), Ok(1)));
    assert_eq!(
        fixture.accounts.valid_credentials(500),
        [password("root", "root"), token("long")]
    );
    assert_eq!(
        fixture.accounts.expired_token_credentials(500),
        [token("short")]
    );
}

#[test]
fn memory_does_not_grow_with_the_log() {
    let mut fixture = Fixture::new();
    for round in 0..2_000 {
        fixture.create_user("ann", &format!("secret {round}"));
        let user = UserId(fixture.model.last_ids.users);
        fixture.apply(Command::DeleteUser { user });
    }
    assert!(fixture.accounts.states.len() <= STATES_MAX);
    assert!(fixture.accounts.secrets.len() <= SECRETS_MAX);
    let root = password("root", "root");
    assert!(
        !fixture.audit_rejects(&root, (4_000, 4_000), Ok(1)),
        "root's secret is kept"
    );
    assert!(!fixture.accounts.deleted_user_credentials().is_empty());
}
