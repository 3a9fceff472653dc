//! A client's current account and the replicas where it is logged in. It logs in when a replica rejects it,
//! and falls back to its initial account if that fails.

use std::rc::Rc;

use crate::ids::{ClientId, GROUP_METADATA, REPLICAS_MAX, ReplicaId, Tick};
use crate::sim::client::connection::LaneEffect;
use crate::vsr::login::{Login, Proof};
use crate::vsr::message::{Message, Rejection};

/// A client's login state at one replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Door {
    /// The login that awaits a reply.
    asked: Option<Asked>,
    /// The account index of the last successful login.
    entered_by: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Asked {
    number: u64,
    at: Tick,
    /// The account index, or `None` for a login that is expected to fail.
    by: Option<u32>,
}

/// One client's account and its login state at each replica.
#[derive(Clone, Debug)]
pub(in crate::sim) struct Logins {
    client: ClientId,
    /// The account that the client started with, which always exists.
    given: Proof,
    account: Proof,
    /// Identifies the current account: the number of account switches so far.
    accounts: u32,
    /// Login requests sent so far.
    count: u64,
    retry_ticks: u32,
    doors: [Door; REPLICAS_MAX as usize],
}

impl Logins {
    /// Creates the state of a client that is not logged in anywhere.
    pub(in crate::sim) fn new(client: ClientId, initial_account: Proof, retry_ticks: u32) -> Self {
        Self {
            client,
            account: initial_account.clone(),
            given: initial_account,
            accounts: 0,
            count: 0,
            retry_ticks,
            doors: [Door::default(); REPLICAS_MAX as usize],
        }
    }

    pub(in crate::sim) fn set_retry_ticks(&mut self, ticks: u32) {
        self.retry_ticks = ticks;
    }

    /// Switches to `account`, logging in at `to` and at every replica where the client is logged
    /// in.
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

    /// Sends credentials that should be rejected, without changing the current account.
    pub(in crate::sim) fn try_out(
        &mut self,
        now: Tick,
        to: ReplicaId,
        proof: Proof,
        out: &mut Vec<LaneEffect>,
    ) {
        self.ask(now, to, (proof, None), out);
    }

    /// Returns the index of the account that the client is logged in with at a replica, or else of
    /// the current account.
    pub(in crate::sim) fn known_as(&mut self, at: ReplicaId) -> u32 {
        let account_index = self.accounts;
        self.door(at).entered_by.unwrap_or(account_index)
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
        // Logins go to the metadata group, which stores the users.
        out.push(LaneEffect::Send {
            to,
            group: GROUP_METADATA,
            message: Message::Login(Rc::new(login)),
        });
    }

    /// Handles a request rejected for a missing login or for using another user's session, and logs
    /// in if needed. Returns `true` if the session is unusable: the client is already logged in
    /// with the right account.
    pub(in crate::sim) fn on_turned_away(
        &mut self,
        now: Tick,
        from: ReplicaId,
        rejection: Rejection,
        out: &mut Vec<LaneEffect>,
    ) -> bool {
        let (account_index, retry) = (self.accounts, u64::from(self.retry_ticks.max(1)));
        let state = self.door(from);
        if rejection == Rejection::SessionOfAnother && state.entered_by == Some(account_index) {
            return true;
        }
        let is_fresh = |pending: Asked| now.0.saturating_sub(pending.at.0) < retry;
        let is_pending = |pending: Asked| pending.by == Some(account_index) && is_fresh(pending);
        if !state.asked.is_some_and(is_pending) {
            self.log_in(now, from, out);
        }
        false
    }

    /// Handles a login reply. Returns `true` if the client is now logged in with its current
    /// account. Stale and duplicate replies are ignored.
    pub(in crate::sim) fn on_answer(
        &mut self,
        now: Tick,
        from: ReplicaId,
        (number, is_accepted): (u64, bool),
        out: &mut Vec<LaneEffect>,
    ) -> bool {
        let account_index = self.accounts;
        let state = self.door(from);
        let Some(pending) = state.asked.filter(|pending| pending.number == number) else {
            return false;
        };
        state.asked = None;
        let is_own = pending.by == Some(account_index);
        if is_accepted {
            state.entered_by = pending.by;
        }
        match (is_accepted, is_own) {
            // A login that was expected to fail succeeded, so log back in with the current account.
            (true, false) => self.log_in(now, from, out),
            (false, true) => self.switch(now, from, self.given.clone(), out),
            (true, true) | (false, false) => {}
        }
        is_accepted && is_own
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

        /// Returns the receiver, number and user name of each login sent since the last call.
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

        fn answer(&mut self, from: ReplicaId, number: u64, is_accepted: bool) -> bool {
            let answer = (number, is_accepted);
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
    fn login_is_resent_only_after_its_timeout() {
        let mut fixture = Bench::new();
        for now in [1, 200, 201] {
            assert!(!fixture.turned_away(now, THERE, Rejection::NotLoggedIn));
        }
        let sent = [login(THERE, 1, "root"), login(THERE, 2, "root")];
        assert_eq!(fixture.sent(), sent);
        assert!(!fixture.answer(THERE, 1, true), "the first login timed out");
        assert!(fixture.answer(THERE, 2, true));
        assert!(!fixture.answer(THERE, 2, true), "a duplicate");
    }

    #[test]
    fn account_switch_logs_in_again_at_every_logged_in_replica() {
        let mut fixture = Bench::new();
        fixture.turned_away(1, ELSEWHERE, Rejection::NotLoggedIn);
        fixture.answer(ELSEWHERE, 1, true);
        fixture.sent();
        fixture.switch("ann");
        let sent = [login(THERE, 2, "ann"), login(ELSEWHERE, 3, "ann")];
        assert_eq!(fixture.sent(), sent);
        assert_eq!(
            fixture.logins.known_as(ELSEWHERE),
            0,
            "unchanged until the login succeeds"
        );
        assert!(fixture.answer(ELSEWHERE, 3, true));
        assert_eq!(fixture.logins.known_as(ELSEWHERE), 1);
    }

    #[test]
    fn rejected_login_falls_back_to_the_initial_account() {
        let mut fixture = Bench::new();
        fixture.switch("ann");
        assert!(!fixture.answer(THERE, 1, false));
        let sent = [login(THERE, 1, "ann"), login(THERE, 2, "root")];
        assert_eq!(fixture.sent(), sent);
    }

    #[test]
    fn invalid_login_attempt_does_not_change_the_account() {
        let mut fixture = Bench::new();
        for is_right in [false, true] {
            let out = &mut fixture.out;
            fixture.logins.try_out(Tick(1), THERE, password("ann"), out);
            let number = fixture.logins.count;
            assert!(!fixture.answer(THERE, number, is_right));
        }
        let sent = [
            login(THERE, 1, "ann"),
            login(THERE, 2, "ann"),
            login(THERE, 3, "root"),
        ];
        assert_eq!(fixture.sent(), sent);
    }

    #[test]
    fn session_is_dropped_only_if_logged_in_with_the_current_account() {
        let mut fixture = Bench::new();
        fixture.switch("ann");
        fixture.answer(THERE, 1, true);
        assert!(fixture.turned_away(10, THERE, Rejection::SessionOfAnother));
        fixture.sent();
        // The client has not logged in with the new account at this replica yet.
        assert!(!fixture.turned_away(10, ELSEWHERE, Rejection::SessionOfAnother));
        assert_eq!(fixture.sent(), [login(ELSEWHERE, 2, "ann")]);
    }
}
