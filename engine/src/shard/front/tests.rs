//! Unit tests of login, logout and request authorisation.

use super::*;
use crate::ids::{GROUP_PARTITION_0, Op, RequestNumber};
use crate::machine::metadata::testing::Bench;
use crate::machine::metadata::{Answer, Command, Password};
use crate::machine::{Genesis, Metadata};
use crate::vsr::message::{Header, Prepare};

const ANN: ClientId = ClientId(1);
const NOW: u64 = 1_000;

/// A front, and the metadata group behind it: commands reach it as the front lets them through.
struct Door {
    front: Front,
    secrets: Secrets,
    bench: Bench,
    number: u64,
}

impl Door {
    fn new() -> Self {
        let secrets = Secrets::new(7);
        let genesis = Genesis {
            root_password: secrets.of_password(b"root"),
            ..Genesis::default()
        };
        Self {
            front: Front::new(secrets),
            secrets,
            bench: Bench {
                metadata: Metadata::new(&genesis),
                op: 0,
            },
            number: 0,
        }
    }

    fn ask(&mut self, command: Command<'_>) -> Answer {
        let body = command.encode();
        let sealed = self.secrets.seal(&body).map_or(body, |sealed| sealed.body);
        let answer = Answer::decode(&self.bench.run(ClientId(0), sealed)).unwrap();
        self.front.follow(&self.bench.metadata);
        answer
    }

    fn create_user(&mut self, name: &str, password: &[u8]) -> UserId {
        let (permissions, salt) = (0, &b""[..]);
        let answer = self.ask(Command::CreateUser {
            name,
            password: Password {
                hash: password,
                salt,
            },
            permissions,
        });
        match answer {
            Answer::UserCreated(user) => user,
            other => panic!("{other:?}"),
        }
    }

    fn create_token(&mut self, user: UserId, token: &[u8], expiry_micros: Option<u64>) {
        let answer = self.ask(Command::CreateToken {
            user,
            name: "key",
            hash: token,
            expiry_micros,
        });
        assert_eq!(answer, Answer::Done);
    }

    fn login(&mut self, proof: Proof) -> Login {
        self.number += 1;
        Login {
            client: ANN,
            number: self.number,
            proof,
        }
    }

    /// Logs in, while `meanwhile` happens to the metadata group.
    fn log_in_while(
        &mut self,
        proof: Proof,
        meanwhile: impl FnOnce(&mut Self),
    ) -> Result<UserId, LoginRefusal> {
        let before = self.front.look_up(&proof, &self.bench.metadata);
        meanwhile(self);
        let login = self.login(proof);
        self.front
            .judge(&login, before.as_ref(), &self.bench.metadata, NOW)
    }

    fn log_in(&mut self, proof: Proof) -> Result<UserId, LoginRefusal> {
        self.log_in_while(proof, |_| {})
    }

    fn user(&self) -> Option<UserId> {
        self.front.user_of(ANN, NOW)
    }
}

fn password(name: &str, password: &[u8]) -> Proof {
    Proof::Password {
        name: Rc::from(name),
        password: Rc::from(password),
    }
}

fn token(token: &[u8]) -> Proof {
    Proof::Token {
        token: Rc::from(token),
    }
}

#[test]
fn a_client_is_let_in_by_the_right_password_alone() {
    let mut door = Door::new();
    let ann = door.create_user("ann", b"secret");
    assert_eq!(door.user(), None);
    let wrong = [
        (password("ann", b"root"), LoginRefusal::WrongPassword),
        (password("root", b"secret"), LoginRefusal::WrongPassword),
        (password("bob", b"secret"), LoginRefusal::UnknownUser),
        (token(b"secret"), LoginRefusal::UnknownToken),
    ];
    for (proof, refusal) in wrong {
        assert_eq!(door.log_in(proof), Err(refusal));
        assert_eq!(door.user(), None);
    }
    assert_eq!(door.log_in(password("ann", b"secret")), Ok(ann));
    assert_eq!(door.user(), Some(ann));
    let refused = door.log_in(password("root", b"?"));
    assert_eq!(refused, Err(LoginRefusal::WrongPassword));
    assert_eq!(door.user(), Some(ann), "it stays who it is");
}

#[test]
fn a_token_lets_in_until_its_time_has_passed() {
    let mut door = Door::new();
    let ann = door.create_user("ann", b"secret");
    door.create_token(ann, b"token", Some(NOW + 1));
    assert_eq!(door.log_in(token(b"token")), Ok(ann));
    assert_eq!(door.front.user_of(ANN, NOW), Some(ann));
    assert_eq!(door.front.user_of(ANN, NOW + 1), None);
    assert_eq!(door.front.user_of(ANN, NOW), None, "it does not come back");
    let login = door.login(token(b"token"));
    let found = door.front.look_up(&login.proof, &door.bench.metadata);
    let metadata = &door.bench.metadata;
    let late = door.front.judge(&login, found.as_ref(), metadata, NOW + 1);
    assert_eq!(late, Err(LoginRefusal::ExpiredToken));
}

#[test]
fn who_is_deleted_while_the_secret_is_checked_is_not_let_in() {
    let mut door = Door::new();
    let ann = door.create_user("ann", b"secret");
    door.create_token(ann, b"token", None);
    let changed = Err(LoginRefusal::Changed);
    let answer = door.log_in_while(token(b"token"), |door| {
        door.ask(Command::DeleteToken {
            user: ann,
            name: "key",
        });
    });
    assert_eq!(answer, changed);
    let answer = door.log_in_while(password("ann", b"secret"), |door| {
        door.ask(Command::ChangePassword {
            user: ann,
            current_hash: b"secret",
            password: Password {
                hash: b"other",
                salt: b"",
            },
        });
    });
    assert_eq!(answer, changed);
    let answer = door.log_in_while(password("ann", b"other"), |door| {
        door.ask(Command::DeleteUser { user: ann });
    });
    assert_eq!(answer, changed);
    let answer = door.log_in_while(password("ann", b"other"), |door| {
        door.create_user("ann", b"other");
    });
    assert_eq!(answer, changed);
    assert_eq!(door.user(), None);
}

#[test]
fn a_user_or_token_that_is_gone_takes_its_clients_along() {
    let mut door = Door::new();
    let ann = door.create_user("ann", b"secret");
    door.create_token(ann, b"token", None);
    door.log_in(token(b"token")).unwrap();
    door.ask(Command::UpdateUser {
        user: ann,
        name: "anna",
        permissions: 1,
    });
    assert_eq!(door.user(), Some(ann));
    door.ask(Command::DeleteToken {
        user: ann,
        name: "key",
    });
    assert_eq!(door.user(), None);
    door.log_in(password("anna", b"secret")).unwrap();
    door.ask(Command::DeleteUser { user: ann });
    assert_eq!(door.user(), None);
}

#[test]
fn a_login_that_comes_late_does_not_undo_a_later_one() {
    let mut door = Door::new();
    let ann = door.create_user("ann", b"secret");
    let early = door.login(password("root", b"root"));
    door.log_in(password("ann", b"secret")).unwrap();
    let found = door.front.look_up(&early.proof, &door.bench.metadata);
    let metadata = &door.bench.metadata;
    let answer = door.front.judge(&early, found.as_ref(), metadata, NOW);
    assert_eq!(answer, Ok(UserId(1)));
    assert_eq!(door.user(), Some(ann));
}

fn request(session: u64, operation: Operation, body: Rc<[u8]>) -> Rc<Request> {
    Rc::new(Request {
        client: ANN,
        session: Op(session),
        request: RequestNumber(u64::from(operation == Operation::Machine)),
        operation,
        body_checksum: checksum_bytes(&body),
        body,
    })
}

/// Sessions after a register was executed as op 1.
fn opened_by(register: &Request) -> Sessions {
    let header = Header {
        op: Op(1),
        client: register.client,
        operation: Operation::Register,
        body_checksum: register.body_checksum,
        ..Header::root(GROUP_PARTITION_0)
    };
    let prepare = Prepare {
        header: Rc::new(header.sealed()),
        body: Rc::clone(&register.body),
    };
    let mut sessions = Sessions::new(8);
    sessions.execute(&prepare, false, &mut Metadata::default());
    sessions
}

#[test]
fn requests_pass_for_the_user_who_opened_the_session() {
    let mut door = Door::new();
    door.create_user("ann", b"secret");
    let register = request(0, Operation::Register, Rc::from([]));
    let ask = request(1, Operation::Machine, Rc::from([1, 2, 3]));
    let none = Sessions::new(8);
    for request in [&register, &ask] {
        let refused = door.front.admit(request, &none, NOW);
        assert_eq!(refused, Err(Rejection::NotLoggedIn));
    }
    door.log_in(password("ann", b"secret")).unwrap();
    let register = door.front.admit(&register, &none, NOW).unwrap();
    assert_eq!(register.body_checksum, checksum_bytes(&register.body));
    let sessions = opened_by(&register);
    let admitted = door.front.admit(&ask, &sessions, NOW);
    assert_eq!(admitted.as_ref(), Ok(&ask), "it goes on as it is");
    door.log_in(password("root", b"root")).unwrap();
    let refused = door.front.admit(&ask, &sessions, NOW);
    assert_eq!(refused, Err(Rejection::SessionOfAnother));
    // The group knows best what to say of a session that is not there.
    assert_eq!(door.front.admit(&ask, &none, NOW), Ok(ask));
}

#[test]
fn secrets_go_no_further_than_the_front() {
    let mut door = Door::new();
    door.log_in(password("root", b"root")).unwrap();
    let command = Command::CreateUser {
        name: "ann",
        password: Password {
            hash: b"secret",
            salt: b"",
        },
        permissions: 0,
    };
    let ask = request(1, Operation::Machine, command.encode());
    let first = door.front.admit(&ask, &Sessions::new(8), NOW).unwrap();
    let again = door.front.admit(&ask, &Sessions::new(8), NOW).unwrap();
    assert_eq!(first, again, "a retry is the same request");
    assert_eq!(first.body, door.secrets.seal(&ask.body).unwrap().body);
    assert_eq!(first.body_checksum, checksum_bytes(&first.body));
    assert_ne!(first.body, ask.body);
}
