//! A client's current account and the replicas where it is logged in. It logs in when a replica rejects it,
//! and falls back to its initial account if that fails.

use std::rc::Rc;

use crate::ids::{ClientId, GROUP_METADATA, REPLICAS_MAX, ReplicaId, Tick};
use crate::sim::client::connection::LaneEffect;
use crate::vsr::login::{Login, Proof};
use crate::vsr::message::{Message, Rejection};

/// How a client is known to one replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Door {
    /// The login that has no answer yet.
    asked: Option<Asked>,
    /// The account it was last let in by, by its place among all it went by.
    entered_by: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Asked {
    number: u64,
    at: Tick,
    /// The account; nothing where it only tries something out.
    by: Option<u32>,
}

/// The logins of one client.
#[derive(Clone, Debug)]
pub(in crate::sim) struct Logins {
    client: ClientId,
    /// The account it was given: one that is always there.
    given: Proof,
    account: Proof,
    /// How many accounts it went by before.
    accounts: u32,
    /// Logins so far.
    count: u64,
    retry_ticks: u32,
    doors: [Door; REPLICAS_MAX as usize],
}

impl Logins {
    /// Known to nobody yet.
    pub(in crate::sim) fn new(client: ClientId, given: Proof, retry_ticks: u32) -> Self {
        Self {
            client,
            account: given.clone(),
            given,
            accounts: 0,
            count: 0,
            retry_ticks,
            doors: [Door::default(); REPLICAS_MAX as usize],
        }
    }

    pub(in crate::sim) fn set_retry_ticks(&mut self, ticks: u32) {
        self.retry_ticks = ticks;
    }

    /// Goes by another account from now on: at `to`, and wherever it is known.
    pub(in crate::sim) fn switch(
        &mut self,
        now: Tick,
        to: ReplicaId,
        account: Proof,
        out: &mut Vec<LaneEffect>,
    ) {
        self.account = account;
        self.accounts += 1;
        for replica in (0..REPLICAS_MAX).map(ReplicaId) {
            if replica == to || self.door(replica).entered_by.is_some() {
                self.log_in(now, replica, out);
            }
        }
    }

    /// Shows a replica something that should not let it in, and stays who it is.
    pub(in crate::sim) fn try_out(
        &mut self,
        now: Tick,
        to: ReplicaId,
        proof: Proof,
        out: &mut Vec<LaneEffect>,
    ) {
        self.ask(now, to, (proof, None), out);
    }

    /// The account that a replica takes it for, or will once it has logged in there.
    pub(in crate::sim) fn known_as(&mut self, at: ReplicaId) -> u32 {
        let accounts = self.accounts;
        self.door(at).entered_by.unwrap_or(accounts)
    }

    fn log_in(&mut self, now: Tick, to: ReplicaId, out: &mut Vec<LaneEffect>) {
        let account = (self.account.clone(), Some(self.accounts));
        self.ask(now, to, account, out);
    }

    fn ask(
        &mut self,
        at: Tick,
        to: ReplicaId,
        (proof, by): (Proof, Option<u32>),
        out: &mut Vec<LaneEffect>,
    ) {
        self.count += 1;
        let number = self.count;
        self.door(to).asked = Some(Asked { number, at, by });
        let login = Login {
            client: self.client,
            number,
            proof,
        };
        // Users are the metadata group's: so are logins.
        out.push(LaneEffect::Send {
            to,
            group: GROUP_METADATA,
            message: Message::Login(Rc::new(login)),
        });
    }

    /// A replica refused a request for want of a login, or for a session of another user. Whether the
    /// session is past use: the replica knows the client rightly.
    pub(in crate::sim) fn on_turned_away(
        &mut self,
        now: Tick,
        from: ReplicaId,
        rejection: Rejection,
        out: &mut Vec<LaneEffect>,
    ) -> bool {
        let (accounts, retry) = (self.accounts, u64::from(self.retry_ticks.max(1)));
        let door = self.door(from);
        if rejection == Rejection::SessionOfAnother && door.entered_by == Some(accounts) {
            return true;
        }
        let is_fresh = |asked: Asked| now.0.saturating_sub(asked.at.0) < retry;
        let is_asked = |asked: Asked| asked.by == Some(accounts) && is_fresh(asked);
        if !door.asked.is_some_and(is_asked) {
            self.log_in(now, from, out);
        }
        false
    }

    /// A replica answered a login; whether it takes requests from now on. Whatever does not answer the
    /// last login there is late or a duplicate.
    pub(in crate::sim) fn on_answer(
        &mut self,
        now: Tick,
        from: ReplicaId,
        (number, is_let_in): (u64, bool),
        out: &mut Vec<LaneEffect>,
    ) -> bool {
        let accounts = self.accounts;
        let door = self.door(from);
        let Some(asked) = door.asked.filter(|asked| asked.number == number) else {
            return false;
        };
        door.asked = None;
        let is_own = asked.by == Some(accounts);
        if is_let_in {
            door.entered_by = asked.by;
        }
        match (is_let_in, is_own) {
            // What was only tried out was right after all: it is known as somebody else.
            (true, false) => self.log_in(now, from, out),
            (false, true) => self.switch(now, from, self.given.clone(), out),
            (true, true) | (false, false) => {}
        }
        is_let_in && is_own
    }

    fn door(&mut self, replica: ReplicaId) -> &mut Door {
        let last = self.doors.len() - 1;
        &mut self.doors[usize::from(replica.0).min(last)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const THERE: ReplicaId = ReplicaId(1);
    const ELSEWHERE: ReplicaId = ReplicaId(2);

    struct Bench {
        logins: Logins,
        out: Vec<LaneEffect>,
    }

    impl Bench {
        fn new() -> Self {
            Self {
                logins: Logins::new(ClientId(0), password("root"), 200),
                out: Vec::new(),
            }
        }

        /// Logins sent since the last call: to whom, the number, and the name shown.
        fn sent(&mut self) -> Vec<(ReplicaId, u64, String)> {
            let shown = |effect| match effect {
                LaneEffect::Send {
                    to,
                    message: Message::Login(login),
                    ..
                } => match &login.proof {
                    Proof::Password { name, .. } => (to, login.number, name.to_string()),
                    Proof::Token { .. } => (to, login.number, "token".to_string()),
                },
                other => panic!("{other:?}"),
            };
            self.out.drain(..).map(shown).collect()
        }

        fn turned_away(&mut self, now: u64, by: ReplicaId, rejection: Rejection) -> bool {
            let now = Tick(now);
            self.logins
                .on_turned_away(now, by, rejection, &mut self.out)
        }

        fn answer(&mut self, from: ReplicaId, number: u64, is_let_in: bool) -> bool {
            let answer = (number, is_let_in);
            self.logins.on_answer(Tick(9), from, answer, &mut self.out)
        }

        fn switch(&mut self, name: &str) {
            self.logins
                .switch(Tick(9), THERE, password(name), &mut self.out);
        }
    }

    fn password(name: &str) -> Proof {
        Proof::Password {
            name: Rc::from(name),
            password: Rc::from(*b"secret"),
        }
    }

    fn login(to: ReplicaId, number: u64, name: &str) -> (ReplicaId, u64, String) {
        (to, number, name.to_string())
    }

    #[test]
    fn one_login_is_under_way_until_it_is_answered_or_taken_for_lost() {
        let mut bench = Bench::new();
        for now in [1, 200, 201] {
            assert!(!bench.turned_away(now, THERE, Rejection::NotLoggedIn));
        }
        let sent = [login(THERE, 1, "root"), login(THERE, 2, "root")];
        assert_eq!(bench.sent(), sent);
        assert!(!bench.answer(THERE, 1, true), "taken for lost");
        assert!(bench.answer(THERE, 2, true));
        assert!(!bench.answer(THERE, 2, true), "a duplicate");
    }

    #[test]
    fn another_account_is_shown_wherever_the_client_is_known() {
        let mut bench = Bench::new();
        bench.turned_away(1, ELSEWHERE, Rejection::NotLoggedIn);
        bench.answer(ELSEWHERE, 1, true);
        bench.sent();
        bench.switch("ann");
        let sent = [login(THERE, 2, "ann"), login(ELSEWHERE, 3, "ann")];
        assert_eq!(bench.sent(), sent);
        assert_eq!(bench.logins.known_as(ELSEWHERE), 0, "until it is let in");
        assert!(bench.answer(ELSEWHERE, 3, true));
        assert_eq!(bench.logins.known_as(ELSEWHERE), 1);
    }

    #[test]
    fn a_refused_account_gives_way_to_the_one_that_is_always_there() {
        let mut bench = Bench::new();
        bench.switch("ann");
        assert!(!bench.answer(THERE, 1, false));
        let sent = [login(THERE, 1, "ann"), login(THERE, 2, "root")];
        assert_eq!(bench.sent(), sent);
    }

    #[test]
    fn what_is_tried_out_changes_nothing_for_long() {
        let mut bench = Bench::new();
        for is_right in [false, true] {
            let out = &mut bench.out;
            bench.logins.try_out(Tick(1), THERE, password("ann"), out);
            let number = bench.logins.count;
            assert!(!bench.answer(THERE, number, is_right));
        }
        let sent = [
            login(THERE, 1, "ann"),
            login(THERE, 2, "ann"),
            login(THERE, 3, "root"),
        ];
        assert_eq!(bench.sent(), sent);
    }

    #[test]
    fn a_session_is_given_up_only_where_the_replica_knows_the_client_rightly() {
        let mut bench = Bench::new();
        bench.switch("ann");
        bench.answer(THERE, 1, true);
        assert!(bench.turned_away(10, THERE, Rejection::SessionOfAnother));
        bench.sent();
        // Another replica still takes it for who it was.
        assert!(!bench.turned_away(10, ELSEWHERE, Rejection::SessionOfAnother));
        assert_eq!(bench.sent(), [login(ELSEWHERE, 2, "ann")]);
    }
}
