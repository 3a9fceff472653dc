//! Logins are audited against the users and tokens that the replica had at the time.

use super::*;
use crate::ids::{ClientId, GROUP_METADATA};
use crate::machine::Genesis;
use crate::machine::metadata::{Command, Password, StoredPassword};
use crate::vsr::login::Login;
use crate::vsr::message::Header;

/// Hashes here are secrets backwards: nothing is hashed.
fn hash(secret: &str) -> Rc<[u8]> {
    secret.bytes().rev().collect()
}

struct Bench {
    model: MetadataModel,
    accounts: Accounts,
    op: Op,
}

impl Bench {
    fn new() -> Self {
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

    fn learn(&mut self, secret: &str) -> Rc<[u8]> {
        let hash = hash(secret);
        let secret = Rc::from(secret.as_bytes());
        self.accounts.learn(&hash, &secret, self.op);
        hash
    }

    fn apply(&mut self, command: Command<'_>) {
        self.op = self.op.next();
        let header = Header {
            op: self.op,
            timestamp_micros: self.op.0,
            ..Header::root(GROUP_METADATA)
        };
        self.model.apply(&header, &command.encode());
        self.accounts.follow(self.op, &self.model);
    }

    fn create_user(&mut self, name: &str, secret: &str) {
        let hash = self.learn(secret);
        self.apply(Command::CreateUser {
            name,
            password: Password {
                hash: &hash,
                salt: b"",
            },
            permissions: 0,
        });
    }

    /// Whether an answer is found wrong that was given to a login between two ops.
    fn is_wrong(
        &mut self,
        proof: &Proof,
        (since, at): (u64, u64),
        answer: Result<u32, LoginRefusal>,
    ) -> bool {
        let before = self.accounts.judged_again();
        let login = Login {
            client: ClientId(0),
            number: 1,
            proof: proof.clone(),
        };
        let judged = LoginJudged {
            login: Rc::new(login),
            since: Op(since),
            at: Op(at),
            now_micros: 500,
            answer: answer.map(UserId),
        };
        let is_wrong = self.accounts.difference(&judged).is_some();
        assert_eq!(self.accounts.judged_again(), before + 1);
        is_wrong
    }
}

fn password(name: &str, password: &str) -> Proof {
    Proof::Password {
        name: Rc::from(name),
        password: Rc::from(password.as_bytes()),
    }
}

fn token(token: &str) -> Proof {
    Proof::Token {
        token: Rc::from(token.as_bytes()),
    }
}

#[test]
fn the_right_answer_is_that_of_the_op_where_a_replica_stood() {
    let mut bench = Bench::new();
    bench.create_user("ann", "secret");
    bench.apply(Command::DeleteUser { user: UserId(2) });
    let ann = password("ann", "secret");
    let (unknown, changed) = (LoginRefusal::UnknownUser, LoginRefusal::Changed);
    // A replica that lags lets in whom others have deleted, and is right to.
    for (ops, answer) in [
        ((0, 0), Err(unknown)),
        ((1, 1), Ok(2)),
        ((2, 2), Err(unknown)),
        ((0, 1), Err(changed)),
        ((1, 2), Err(changed)),
    ] {
        assert!(!bench.is_wrong(&ann, ops, answer), "{ops:?}");
        for other in [Ok(1), Err(LoginRefusal::WrongPassword)] {
            assert!(bench.is_wrong(&ann, ops, other), "{ops:?}");
        }
    }
    assert!(bench.is_wrong(&ann, (2, 2), Ok(2)), "a deleted user");
    assert!(bench.is_wrong(&ann, (1, 2), Ok(2)), "deleted meanwhile");
}

#[test]
fn a_wrong_password_and_an_expired_token_let_nobody_in() {
    let mut bench = Bench::new();
    let root = password("root", "toor");
    assert!(bench.is_wrong(&root, (0, 0), Ok(1)));
    assert!(!bench.is_wrong(&root, (0, 0), Err(LoginRefusal::WrongPassword)));
    for (name, secret, expiry) in [("old", "short", 500), ("new", "long", 501)] {
        let hash = bench.learn(secret);
        bench.apply(Command::CreateToken {
            user: UserId(1),
            name,
            hash: &hash,
            expiry_micros: Some(expiry),
        });
    }
    assert!(bench.is_wrong(&token("short"), (2, 2), Ok(1)));
    assert!(!bench.is_wrong(&token("short"), (2, 2), Err(LoginRefusal::ExpiredToken)));
    assert!(!bench.is_wrong(&token("long"), (2, 2), Ok(1)));
    assert!(bench.is_wrong(&token("none"), (2, 2), Ok(1)));
    assert_eq!(
        bench.accounts.good(500),
        [password("root", "root"), token("long")]
    );
    assert_eq!(bench.accounts.of_expired_tokens(500), [token("short")]);
}

#[test]
fn what_is_kept_does_not_grow_with_the_log() {
    let mut bench = Bench::new();
    for round in 0..2_000 {
        bench.create_user("ann", &format!("secret {round}"));
        let user = UserId(bench.model.made.users);
        bench.apply(Command::DeleteUser { user });
    }
    assert!(bench.accounts.states.len() <= STATES_MAX);
    assert!(bench.accounts.secrets.len() <= SECRETS_MAX);
    let root = password("root", "root");
    assert!(!bench.is_wrong(&root, (4_000, 4_000), Ok(1)), "still known");
    assert!(!bench.accounts.of_gone_users().is_empty());
}
