//! Audits who may send a request (I6). From the logins that each replica accepted, and the users and tokens of the
//! reference model, it derives which user a client is at that replica. Every admission and refusal must agree.
//!
//! - A login replaces the client's last one, unless that is newer.
//! - It ends when the replica restarts, when a request finds its token expired, or when its user or token is deleted.
//!   Shards run concurrently, so a deletion has until the end of the tick in which the replica executes it.
//! - A registration names that user, and any other request needs a session that this user opened.

use vsr::collections::VecMap;
use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, ClientId, GROUP_METADATA, Op, REPLICAS_MAX, ReplicaId, Tick, UserId};
use vsr::login::LoginOutcome;
use vsr::message::{Operation, Rejection};
use vsr::shard::bus::Admission;

use super::accounts::{Accounts, Grant};
use crate::trace::EventKind;

#[derive(Debug, Default)]
pub(super) struct Admissions([ReplicaLogins; REPLICAS_MAX as usize]);

/// What a replica has done since it last started.
#[derive(Debug, Default)]
struct ReplicaLogins {
    held: VecMap<ClientId, HeldLogin>,
    /// The last tick in which it executed metadata ops, and the op before the first of them.
    last_executions: Option<(Tick, Op)>,
}

#[derive(Debug)]
struct HeldLogin {
    number: u64,
    /// The last metadata op at which the login is known to have been valid.
    valid_at: Op,
    /// `None` if the model cannot tell which login the replica holds.
    grant: Option<Grant>,
}

/// Whether a login still has its user and token.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Validity {
    Valid,
    Deleted,
    Unknown,
}

impl ReplicaLogins {
    /// `executed` is the replica's last metadata op.
    fn validity(&self, held: &HeldLogin, now: Tick, executed: Op, accounts: &Accounts) -> Validity {
        let before_this_tick = match self.last_executions {
            Some((tick, op)) if tick == now => op.max(held.valid_at),
            _ => executed,
        };
        match &held.grant {
            Some(grant) if accounts.has_throughout(grant, held.valid_at, executed) => {
                Validity::Valid
            }
            Some(grant) if accounts.lacks(grant, before_this_tick) => Validity::Deleted,
            _ => Validity::Unknown,
        }
    }

    fn on_login(&mut self, now: Tick, outcome: &LoginOutcome, accounts: &Accounts) {
        let Ok(user) = outcome.answer else {
            return;
        };
        let (client, number) = (outcome.login.client, outcome.login.number);
        let newer = self.held.get(&client).filter(|it| it.number > number);
        let newer = newer.map(|it| (it.number, self.validity(it, now, outcome.at, accounts)));
        let (number, grant) = match newer {
            Some((_, Validity::Valid)) => return,
            Some((newer, Validity::Unknown)) => (newer, None),
            Some((_, Validity::Deleted)) | None => (number, accounts.grant(user, outcome)),
        };
        let held = HeldLogin {
            number,
            valid_at: outcome.at,
            grant,
        };
        self.held.insert(client, held);
    }
}

impl Admissions {
    pub(super) fn observe(&mut self, now: Tick, event: &EventKind, accounts: &Accounts) {
        match event {
            EventKind::Restarted { replica, .. } => *self.at(*replica) = ReplicaLogins::default(),
            EventKind::Noted {
                replica,
                group: GROUP_METADATA,
                note,
            } => match note {
                ProtocolEvent::LoginJudged(outcome) => {
                    self.at(*replica).on_login(now, outcome, accounts)
                }
                ProtocolEvent::Executed { prepare, .. } => {
                    self.on_executed(now, *replica, prepare.header.op)
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn on_executed(&mut self, now: Tick, replica: ReplicaId, op: Op) {
        let last = &mut self.at(replica).last_executions;
        if last.is_none_or(|(tick, _)| tick != now) {
            *last = Some((now, op.previous()));
        }
    }

    fn at(&mut self, replica: ReplicaId) -> &mut ReplicaLogins {
        &mut self.0[usize::from(replica.0)]
    }

    /// Describes how an admission or a refusal is wrong. `owner` is the checksum of the registration that opened the
    /// request's session, if the replica must know of it.
    pub(super) fn check(
        &mut self,
        (now, replica): (Tick, ReplicaId),
        admission: &Admission,
        owner: Option<Checksum>,
        accounts: &Accounts,
    ) -> Option<String> {
        let (client, executed) = (admission.request.client, admission.metadata_executed);
        let logins = self.at(replica);
        let held = logins.held.get(&client);
        let validity = held.map(|it| logins.validity(it, now, executed, accounts));
        let is_logged_out = admission.answer == Err(Rejection::NotLoggedIn);
        let contradiction = match logins.held.get_mut(&client) {
            None => (!is_logged_out).then(|| "it is not logged in there".to_owned()),
            Some(HeldLogin { grant: None, .. }) => None,
            Some(HeldLogin {
                number,
                valid_at,
                grant: Some(grant),
            }) => {
                if validity == Some(Validity::Valid) {
                    *valid_at = executed;
                }
                let fact = match validity {
                    _ if grant.is_expired(admission.now_micros) => {
                        (!is_logged_out).then_some(", with a token that has expired")
                    }
                    Some(Validity::Deleted) => (!is_logged_out)
                        .then_some(", and that user or the login's token has been deleted"),
                    Some(Validity::Unknown) if is_logged_out => None,
                    _ => contradiction(admission, grant.user, owner),
                };
                fact.map(|fact| {
                    format!(
                        "its newest login there is #{number} as user {}{fact}",
                        grant.user.0
                    )
                })
            }
        };
        if is_logged_out {
            logins.held.remove(&client);
        }
        let truth = contradiction?;
        let decision = if admission.answer.is_ok() {
            "admitted"
        } else {
            "refused"
        };
        let request = match admission.request.operation {
            Operation::Register => "a registration".to_owned(),
            _ => format!("request #{}", admission.request.request),
        };
        Some(format!(
            "R{replica} {decision} {request} of C{client}, although {truth}"
        ))
    }
}

/// What is wrong with the answer to a client that is logged in as `user`, as the end of a sentence about that user.
fn contradiction(
    admission: &Admission,
    user: UserId,
    owner: Option<Checksum>,
) -> Option<&'static str> {
    let user = user.0.to_le_bytes();
    let is_owner = owner.map(|it| it == checksum_bytes(&user));
    match (admission.request.operation, admission.answer) {
        (Operation::Register, Ok(admitted)) => {
            (*admitted.body != user).then_some(", and the registration names another user")
        }
        (_, Ok(_)) => (is_owner == Some(false)).then_some(", who did not open the session"),
        (
            Operation::Root | Operation::Machine | Operation::Reconfigure,
            Err(Rejection::SessionOfAnother),
        ) => (is_owner == Some(true)).then_some(", who opened the session"),
        (_, Err(_)) => Some(", and is still valid"),
    }
}

#[cfg(test)]
mod tests;
