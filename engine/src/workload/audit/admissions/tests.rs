//! Each test gives the auditor a replica's right answer, and the wrong ones beside it.

use std::rc::Rc;

use vsr::ids::{Incarnation, RequestNumber};
use vsr::login::{Credentials, Login, LoginRefusal};
use vsr::machine::metadata::{Command, ROOT};
use vsr::message::Request;

use super::*;
use crate::testing::simulate;
use crate::workload::audit::accounts::tests::{Fixture as Users, password, token};

const R0: ReplicaId = ReplicaId(0);
const C0: ClientId = ClientId(0);
const ANN: UserId = UserId(2);
const NOW: Tick = Tick(7);
const LOGGED_OUT: Result<UserId, Rejection> = Err(Rejection::NotLoggedIn);

struct Fixture {
    users: Users,
    admissions: Admissions,
    now_micros: u64,
}

/// A request of C0's first session. The body is that of a registration by `user`.
fn request(operation: Operation, user: UserId) -> Request {
    let body: Rc<[u8]> = Rc::from(user.0.to_le_bytes());
    Request {
        client: C0,
        session: Op(1),
        request: RequestNumber(1),
        operation,
        body_checksum: checksum_bytes(&body),
        body,
    }
}

impl Fixture {
    /// Ann exists from op 1, and from op 2 has a token that expires at 500 µs.
    fn new() -> Self {
        let mut users = Users::new();
        users.create_user("ann", "secret");
        let hash = users.record_secret("key");
        users.apply(Command::CreateToken {
            user: ANN,
            name: "key",
            hash: &hash,
            expiry_micros: Some(500),
        });
        Self {
            users,
            admissions: Admissions::default(),
            now_micros: 0,
        }
    }

    fn log_in(&mut self, number: u64, proof: Credentials, answer: Result<UserId, LoginRefusal>) {
        let outcome = LoginOutcome {
            login: Rc::new(Login {
                client: C0,
                number,
                proof,
            }),
            since: self.users.op,
            at: self.users.op,
            now_micros: self.now_micros,
            answer,
        };
        let event = EventKind::Noted {
            replica: R0,
            group: GROUP_METADATA,
            note: ProtocolEvent::LoginJudged(Rc::new(outcome)),
        };
        self.admissions.observe(NOW, &event, &self.users.accounts);
    }

    /// Audits a registration, or with an `owner` a request in a session that this user opened.
    fn audit(
        &mut self,
        executed: Op,
        owner: Option<UserId>,
        answer: Result<UserId, Rejection>,
    ) -> Option<String> {
        let operation = owner.map_or(Operation::Register, |_| Operation::Machine);
        let admitted = answer.map(|user| request(operation, user));
        let admission = Admission {
            group: GROUP_METADATA,
            request: &request(operation, UserId(0)),
            answer: admitted.as_ref().map_err(|it| *it),
            executed,
            metadata_executed: executed,
            now_micros: self.now_micros,
        };
        let owner = owner.map(|it| request(Operation::Register, it).body_checksum);
        self.admissions
            .check((NOW, R0), &admission, owner, &self.users.accounts)
    }

    fn allows(&mut self, answer: Result<UserId, Rejection>) -> bool {
        self.audit(self.users.op, None, answer).is_none()
    }
}

#[test]
fn a_client_is_logged_in_from_its_login_until_a_restart() {
    let mut fixture = Fixture::new();
    assert!(!fixture.allows(Ok(ROOT)) && fixture.allows(LOGGED_OUT));
    fixture.log_in(1, password("ann", "secret"), Ok(ANN));
    fixture.log_in(
        2,
        password("root", "toor"),
        Err(LoginRefusal::WrongPassword),
    );
    assert!(fixture.allows(Ok(ANN)) && !fixture.allows(Ok(ROOT)) && !fixture.allows(LOGGED_OUT));
    fixture.log_in(3, password("ann", "secret"), Ok(ANN));
    let restarted = EventKind::Restarted {
        replica: R0,
        incarnation: Incarnation(2),
    };
    fixture
        .admissions
        .observe(NOW, &restarted, &fixture.users.accounts);
    assert!(!fixture.allows(Ok(ANN)) && fixture.allows(LOGGED_OUT));
}

#[test]
fn a_late_login_replaces_a_newer_one_only_once_that_has_ended() {
    let mut fixture = Fixture::new();
    fixture.log_in(2, password("ann", "secret"), Ok(ANN));
    fixture.log_in(1, password("root", "root"), Ok(ROOT));
    assert!(fixture.allows(Ok(ANN)));
    assert_eq!(
        fixture.audit(Op(2), None, Ok(ROOT)).unwrap(),
        "R0 admitted a registration of C0, although its newest login there is #2 as user 2, and the registration names \
         another user"
    );
    fixture.users.apply(Command::DeleteUser { user: ANN });
    fixture.log_in(1, password("root", "root"), Ok(ROOT));
    assert!(fixture.allows(Ok(ROOT)));
}

#[test]
fn a_deletion_ends_a_login_after_the_tick_in_which_the_replica_executes_it() {
    let deletions = [
        (password("ann", "secret"), Command::DeleteUser { user: ANN }),
        (token("key"), Command::DeleteUser { user: ANN }),
        (
            token("key"),
            Command::DeleteToken {
                user: ANN,
                name: "key",
            },
        ),
    ];
    for (proof, deletion) in deletions {
        let mut fixture = Fixture::new();
        fixture.log_in(1, proof, Ok(ANN));
        fixture.users.apply(deletion);
        assert_eq!(
            fixture.audit(Op(2), None, Ok(ANN)),
            None,
            "the replica lags"
        );
        fixture.admissions.on_executed(Tick(NOW.0 - 1), R0, Op(3));
        assert!(!fixture.allows(Ok(ANN)));
        fixture.admissions.on_executed(NOW, R0, Op(3));
        assert!(fixture.allows(Ok(ANN)) && fixture.allows(LOGGED_OUT));
        assert!(
            !fixture.allows(Ok(ANN)),
            "it has said that the login has ended"
        );
    }
}

#[test]
fn a_login_ends_when_its_token_expires() {
    let mut fixture = Fixture::new();
    fixture.log_in(1, token("key"), Ok(ANN));
    fixture.now_micros = 499;
    assert!(fixture.allows(Ok(ANN)));
    fixture.now_micros = 500;
    assert!(!fixture.allows(Ok(ANN)) && fixture.allows(LOGGED_OUT));
}

#[test]
fn only_its_owner_may_use_a_session() {
    let mut fixture = Fixture::new();
    fixture.log_in(1, password("ann", "secret"), Ok(ANN));
    for owner in [ANN, ROOT] {
        let mut allows = |answer| fixture.audit(Op(2), Some(owner), answer).is_none();
        assert_eq!(allows(Ok(ANN)), owner == ANN);
        assert_eq!(allows(Err(Rejection::SessionOfAnother)), owner != ANN);
    }
}

#[test]
fn a_simulation_audits_the_admissions_of_its_replicas() {
    // The auditor is told of a restart that did not happen, so to it R0 keeps a login for too long.
    let violation = |is_told| {
        let mut sim = simulate("v=1&shell=1&load=0&act=50.write.c0_300.write.c0", 200);
        let restarted = EventKind::Restarted {
            replica: R0,
            incarnation: Incarnation(2),
        };
        if is_told {
            let mut record = sim.simulator().world().record.borrow_mut();
            record.auditors.track_logins(Tick(200), &restarted);
        }
        sim.advance_ticks(200);
        sim.violations().first().map(|it| it.text.clone())
    };
    assert_eq!(violation(false), None);
    let text = violation(true).unwrap();
    assert_eq!(
        text,
        "R0 admitted request #2 of C0, although it is not logged in there"
    );
}
