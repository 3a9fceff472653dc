//! Unit tests of login, logout and request authorization.

use super::*;
use crate::ids::{GROUP_PARTITION_0, Op, RequestNumber};
use crate::machine::metadata::testing::Fixture;
use crate::machine::metadata::{Answer, Command, Password};
use crate::machine::{Genesis, Metadata};
use crate::protocol::message::{Header, Prepare};

const ANN: ClientId = ClientId(1);
const NOW: u64 = 1_000;

/// An authenticator with a metadata state machine. Like a replica, it hashes secrets in commands.
struct AuthFixture {
    logins: Authenticator,
    secrets: SecretHasher,
    machine: Fixture,
    number: u64,
}

impl AuthFixture {
    fn new() -> Self {
        let secrets = SecretHasher::new(7);
        let genesis = Genesis {
            root_password: secrets.hash_password(b"root"),
            ..Genesis::default()
        };
        Self {
            logins: Authenticator::new(secrets),
            secrets,
            machine: Fixture {
                metadata: Metadata::new(&genesis),
                op: 0,
            },
            number: 0,
        }
    }

    fn execute(&mut self, command: Command<'_>) -> Answer {
        let body = command.encode();
        let redacted = self
            .secrets
            .hash_secrets(&body)
            .map_or(body, |redacted| redacted.body);
        let answer = Answer::decode(&self.machine.run(ClientId(0), redacted)).unwrap();
        self.logins.revoke_deleted(&self.machine.metadata);
        answer
    }

    fn create_user(&mut self, name: &str, password: &[u8]) -> UserId {
        let (permissions, salt) = (0, &b""[..]);
        let answer = self.execute(Command::CreateUser {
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
        let answer = self.execute(Command::CreateToken {
            user,
            name: "key",
            hash: token,
            expiry_micros,
        });
        assert_eq!(answer, Answer::Done);
    }

    fn login(&mut self, credentials: Credentials) -> Login {
        self.number += 1;
        Login {
            client: ANN,
            number: self.number,
            proof: credentials,
        }
    }

    /// Logs in, and runs `meanwhile` between the account lookup and the credential check.
    fn log_in_while(
        &mut self,
        credentials: Credentials,
        meanwhile: impl FnOnce(&mut Self),
    ) -> Result<UserId, LoginRefusal> {
        let before = self.logins.look_up(&credentials, &self.machine.metadata);
        meanwhile(self);
        let login = self.login(credentials);
        self.logins
            .authenticate(&login, before.as_ref(), &self.machine.metadata, NOW)
    }

    fn log_in(&mut self, credentials: Credentials) -> Result<UserId, LoginRefusal> {
        self.log_in_while(credentials, |_| {})
    }

    fn user(&self) -> Option<UserId> {
        self.logins.user_of(ANN, NOW)
    }
}

fn password(name: &str, password: &[u8]) -> Credentials {
    Credentials::Password {
        name: Rc::from(name),
        password: Rc::from(password),
    }
}

fn token(token: &[u8]) -> Credentials {
    Credentials::Token {
        token: Rc::from(token),
    }
}

#[test]
fn login_requires_the_right_password() {
    let mut auth = AuthFixture::new();
    let ann = auth.create_user("ann", b"secret");
    assert_eq!(auth.user(), None);
    let wrong = [
        (password("ann", b"root"), LoginRefusal::WrongPassword),
        (password("root", b"secret"), LoginRefusal::WrongPassword),
        (password("bob", b"secret"), LoginRefusal::UnknownUser),
        (token(b"secret"), LoginRefusal::UnknownToken),
    ];
    for (credentials, refusal) in wrong {
        assert_eq!(auth.log_in(credentials), Err(refusal));
        assert_eq!(auth.user(), None);
    }
    assert_eq!(auth.log_in(password("ann", b"secret")), Ok(ann));
    assert_eq!(auth.user(), Some(ann));
    let refused = auth.log_in(password("root", b"?"));
    assert_eq!(refused, Err(LoginRefusal::WrongPassword));
    assert_eq!(auth.user(), Some(ann), "the earlier login stays valid");
}

#[test]
fn token_is_valid_until_it_expires() {
    let mut auth = AuthFixture::new();
    let ann = auth.create_user("ann", b"secret");
    auth.create_token(ann, b"token", Some(NOW + 1));
    assert_eq!(auth.log_in(token(b"token")), Ok(ann));
    assert_eq!(auth.logins.user_of(ANN, NOW), Some(ann));
    assert_eq!(auth.logins.user_of(ANN, NOW + 1), None);
    assert_eq!(
        auth.logins.user_of(ANN, NOW),
        None,
        "the logout is permanent"
    );
    let login = auth.login(token(b"token"));
    let found = auth.logins.look_up(&login.proof, &auth.machine.metadata);
    let metadata = &auth.machine.metadata;
    let late = auth
        .logins
        .authenticate(&login, found.as_ref(), metadata, NOW + 1);
    assert_eq!(late, Err(LoginRefusal::ExpiredToken));
}

#[test]
fn login_fails_if_the_account_changes_during_the_check() {
    let mut auth = AuthFixture::new();
    let ann = auth.create_user("ann", b"secret");
    auth.create_token(ann, b"token", None);
    let changed = Err(LoginRefusal::Changed);
    let answer = auth.log_in_while(token(b"token"), |auth| {
        auth.execute(Command::DeleteToken {
            user: ann,
            name: "key",
        });
    });
    assert_eq!(answer, changed);
    let answer = auth.log_in_while(password("ann", b"secret"), |auth| {
        auth.execute(Command::ChangePassword {
            user: ann,
            current_hash: b"secret",
            password: Password {
                hash: b"other",
                salt: b"",
            },
        });
    });
    assert_eq!(answer, changed);
    let answer = auth.log_in_while(password("ann", b"other"), |auth| {
        auth.execute(Command::DeleteUser { user: ann });
    });
    assert_eq!(answer, changed);
    let answer = auth.log_in_while(password("ann", b"other"), |auth| {
        auth.create_user("ann", b"other");
    });
    assert_eq!(answer, changed);
    assert_eq!(auth.user(), None);
}

#[test]
fn deleting_a_user_or_token_logs_its_clients_out() {
    let mut auth = AuthFixture::new();
    let ann = auth.create_user("ann", b"secret");
    auth.create_token(ann, b"token", None);
    auth.log_in(token(b"token")).unwrap();
    auth.execute(Command::UpdateUser {
        user: ann,
        name: "anna",
        permissions: 1,
    });
    assert_eq!(auth.user(), Some(ann));
    auth.execute(Command::DeleteToken {
        user: ann,
        name: "key",
    });
    assert_eq!(auth.user(), None);
    auth.log_in(password("anna", b"secret")).unwrap();
    auth.execute(Command::DeleteUser { user: ann });
    assert_eq!(auth.user(), None);
}

#[test]
fn delayed_login_does_not_replace_a_newer_one() {
    let mut auth = AuthFixture::new();
    let ann = auth.create_user("ann", b"secret");
    let early = auth.login(password("root", b"root"));
    auth.log_in(password("ann", b"secret")).unwrap();
    let found = auth.logins.look_up(&early.proof, &auth.machine.metadata);
    let metadata = &auth.machine.metadata;
    let answer = auth
        .logins
        .authenticate(&early, found.as_ref(), metadata, NOW);
    assert_eq!(answer, Ok(UserId(1)));
    assert_eq!(auth.user(), Some(ann));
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

/// Returns a session table that has executed `register` as op 1.
fn sessions_after(register: &Request) -> Sessions {
    let header = Header {
        op: Op(1),
        client: register.client,
        operation: Operation::Register,
        body_checksum: register.body_checksum,
        ..Header::root(GROUP_PARTITION_0)
    };
    let prepare = Prepare {
        header: Rc::new(header.with_checksum()),
        body: Rc::clone(&register.body),
    };
    let mut sessions = Sessions::new(8);
    sessions.execute(&prepare, false, &mut Metadata::default());
    sessions
}

#[test]
fn only_the_session_owner_may_send_requests() {
    let mut auth = AuthFixture::new();
    auth.create_user("ann", b"secret");
    let register = request(0, Operation::Register, Rc::from([]));
    let write = request(1, Operation::Machine, Rc::from([1, 2, 3]));
    let none = Sessions::new(8);
    for request in [&register, &write] {
        let refused = auth.logins.admit(request, &none, NOW);
        assert_eq!(refused, Err(Rejection::NotLoggedIn));
    }
    auth.log_in(password("ann", b"secret")).unwrap();
    let register = auth.logins.admit(&register, &none, NOW).unwrap();
    assert_eq!(register.body_checksum, checksum_bytes(&register.body));
    let sessions = sessions_after(&register);
    let admitted = auth.logins.admit(&write, &sessions, NOW);
    assert_eq!(admitted.as_ref(), Ok(&write), "the request is unchanged");
    auth.log_in(password("root", b"root")).unwrap();
    let refused = auth.logins.admit(&write, &sessions, NOW);
    assert_eq!(refused, Err(Rejection::SessionOfAnother));
    // A request for an unknown session is admitted, because the replica decides how to reject it.
    assert_eq!(auth.logins.admit(&write, &none, NOW), Ok(write));
}

#[test]
fn secrets_are_hashed_before_a_request_is_replicated() {
    let mut auth = AuthFixture::new();
    auth.log_in(password("root", b"root")).unwrap();
    let command = Command::CreateUser {
        name: "ann",
        password: Password {
            hash: b"secret",
            salt: b"",
        },
        permissions: 0,
    };
    let write = request(1, Operation::Machine, command.encode());
    let first = auth.logins.admit(&write, &Sessions::new(8), NOW).unwrap();
    let again = auth.logins.admit(&write, &Sessions::new(8), NOW).unwrap();
    assert_eq!(first, again, "a retry is the same request");
    assert_eq!(
        first.body,
        auth.secrets.hash_secrets(&write.body).unwrap().body
    );
    assert_eq!(first.body_checksum, checksum_bytes(&first.body));
    assert_ne!(first.body, write.body);
}
