//! A client's current account and the replicas where it is logged in. It logs in when a replica rejects it,
//! and falls back to its initial account if that fails.

use std::rc::Rc;

use vsr::ids::{ClientId, GROUP_METADATA, REPLICAS_MAX, ReplicaId, Tick};
use vsr::login::{Credentials, Login};
use vsr::message::{Message, Rejection};

use crate::sim::client::connection::ConnectionEffect;

/// A client's login state at one replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct ReplicaLogin {
    pending: Option<PendingLogin>,
    /// The account index of the last successful login.
    logged_in_as: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PendingLogin {
    /// The number of the first attempt. A reply to it or to any retry completes the login.
    number: u64,
    sent_at: Tick,
    /// The account index, or `None` for a login that is expected to fail.
    account: Option<u32>,
}

/// One client's account and its login state at each replica.
#[derive(Clone, Debug)]
pub(in crate::sim) struct Logins {
    client: ClientId,
    /// The account that the client started with, which always exists.
    initial_account: Credentials,
    account: Credentials,
    /// Identifies the current account: the number of account switches so far.
    account_index: u32,
    /// Login requests sent so far.
    count: u64,
    retry_ticks: u32,
    replicas: [ReplicaLogin; REPLICAS_MAX as usize],
}

impl Logins {
    pub(in crate::sim) fn new(
        client: ClientId,
        initial_account: Credentials,
        retry_ticks: u32,
    ) -> Self {
        Self {
            client,
            account: initial_account.clone(),
            initial_account,
            account_index: 0,
            count: 0,
            retry_ticks,
            replicas: [ReplicaLogin::default(); REPLICAS_MAX as usize],
        }
    }

    pub(in crate::sim) fn set_retry_ticks(&mut self, ticks: u32) {
        self.retry_ticks = ticks;
    }

    /// Switches to `account`, logging in at `to` and wherever the client is already logged in.
    pub(in crate::sim) fn switch(
        &mut self,
        now: Tick,
        to: ReplicaId,
        account: Credentials,
        out: &mut Vec<ConnectionEffect>,
    ) {
        self.account = account;
        self.account_index += 1;
        for replica in (0..REPLICAS_MAX).map(ReplicaId) {
            if replica == to || self.replica_mut(replica).logged_in_as.is_some() {
                self.log_in(now, replica, out);
            }
        }
    }

    /// Sends credentials that should be rejected, without changing the current account.
    pub(in crate::sim) fn try_invalid_login(
        &mut self,
        now: Tick,
        to: ReplicaId,
        proof: Credentials,
        out: &mut Vec<ConnectionEffect>,
    ) {
        self.send_login(now, to, (proof, None), out);
    }

    /// Returns the index of the account logged in at a replica, or else of the current account.
    pub(in crate::sim) fn account_at(&mut self, at: ReplicaId) -> u32 {
        let account_index = self.account_index;
        self.replica_mut(at).logged_in_as.unwrap_or(account_index)
    }

    fn log_in(&mut self, now: Tick, to: ReplicaId, out: &mut Vec<ConnectionEffect>) {
        let account = (self.account.clone(), Some(self.account_index));
        self.send_login(now, to, account, out);
    }

    fn send_login(
        &mut self,
        at: Tick,
        to: ReplicaId,
        (proof, by): (Credentials, Option<u32>),
        out: &mut Vec<ConnectionEffect>,
    ) {
        self.count += 1;
        let number = self.count;
        let pending = &mut self.replica_mut(to).pending;
        let retried = pending.filter(|it| by.is_some() && it.account == by);
        *pending = Some(PendingLogin {
            number: retried.map_or(number, |it| it.number),
            sent_at: at,
            account: by,
        });
        let login = Login {
            client: self.client,
            number,
            proof,
        };
        // Logins go to the metadata group, which stores the users.
        out.push(ConnectionEffect::Send {
            to,
            group: GROUP_METADATA,
            message: Message::Login(Rc::new(login)),
        });
    }

    /// Handles a request rejected for a missing login or for using another user's session, and logs
    /// in if needed. Returns `true` if the session is unusable: the client is already logged in
    /// with the right account.
    pub(in crate::sim) fn on_request_rejected(
        &mut self,
        now: Tick,
        from: ReplicaId,
        rejection: Rejection,
        out: &mut Vec<ConnectionEffect>,
    ) -> bool {
        let (account_index, retry) = (self.account_index, u64::from(self.retry_ticks.max(1)));
        let state = self.replica_mut(from);
        if rejection == Rejection::SessionOfAnother && state.logged_in_as == Some(account_index) {
            return true;
        }
        let is_fresh = |pending: PendingLogin| now.0.saturating_sub(pending.sent_at.0) < retry;
        let is_pending =
            |pending: PendingLogin| pending.account == Some(account_index) && is_fresh(pending);
        if !state.pending.is_some_and(is_pending) {
            self.log_in(now, from, out);
        }
        false
    }

    /// Handles a login reply. Returns `true` if the client is now logged in with its current
    /// account. Stale and duplicate replies are ignored.
    pub(in crate::sim) fn on_login_reply(
        &mut self,
        now: Tick,
        from: ReplicaId,
        (number, is_accepted): (u64, bool),
        out: &mut Vec<ConnectionEffect>,
    ) -> bool {
        let account_index = self.account_index;
        let state = self.replica_mut(from);
        let Some(pending) = state.pending.filter(|pending| pending.number <= number) else {
            return false;
        };
        state.pending = None;
        let is_own = pending.account == Some(account_index);
        if is_accepted {
            state.logged_in_as = pending.account;
        }
        match (is_accepted, is_own) {
            // A login that was expected to fail succeeded, so log back in with the current account.
            (true, false) => self.log_in(now, from, out),
            (false, true) => self.switch(now, from, self.initial_account.clone(), out),
            (true, true) | (false, false) => {}
        }
        is_accepted && is_own
    }

    fn replica_mut(&mut self, replica: ReplicaId) -> &mut ReplicaLogin {
        let last = self.replicas.len() - 1;
        &mut self.replicas[usize::from(replica.0).min(last)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const R1: ReplicaId = ReplicaId(1);
    const R2: ReplicaId = ReplicaId(2);

    struct Fixture {
        logins: Logins,
        out: Vec<ConnectionEffect>,
    }

    impl Fixture {
        fn new() -> Self {
            Self {
                logins: Logins::new(ClientId(0), password("root"), 200),
                out: Vec::new(),
            }
        }

        /// Returns the receiver, number and user name of each login sent since the last call.
        fn sent(&mut self) -> Vec<(ReplicaId, u64, String)> {
            let shown = |effect| match effect {
                ConnectionEffect::Send {
                    to,
                    message: Message::Login(login),
                    ..
                } => match &login.proof {
                    Credentials::Password { name, .. } => (to, login.number, name.to_string()),
                    Credentials::Token { .. } => (to, login.number, "token".to_string()),
                },
                other => panic!("{other:?}"),
            };
            self.out.drain(..).map(shown).collect()
        }

        fn reject_request(&mut self, now: u64, by: ReplicaId, rejection: Rejection) -> bool {
            let now = Tick(now);
            self.logins
                .on_request_rejected(now, by, rejection, &mut self.out)
        }

        fn reply_to_login(&mut self, from: ReplicaId, number: u64, is_accepted: bool) -> bool {
            let answer = (number, is_accepted);
            self.logins
                .on_login_reply(Tick(9), from, answer, &mut self.out)
        }

        fn switch(&mut self, name: &str) {
            self.logins
                .switch(Tick(9), R1, password(name), &mut self.out);
        }
    }

    fn password(name: &str) -> Credentials {
        Credentials::Password {
            name: Rc::from(name),
            password: Rc::from(*b"secret"),
        }
    }

    fn login(to: ReplicaId, number: u64, name: &str) -> (ReplicaId, u64, String) {
        (to, number, name.to_string())
    }

    #[test]
    fn login_is_resent_only_after_its_timeout() {
        let mut fixture = Fixture::new();
        for now in [1, 200, 201] {
            assert!(!fixture.reject_request(now, R1, Rejection::NotLoggedIn));
        }
        let sent = [login(R1, 1, "root"), login(R1, 2, "root")];
        assert_eq!(fixture.sent(), sent);
        assert!(
            fixture.reply_to_login(R1, 1, true),
            "the round trip may be longer than the timeout"
        );
        assert!(!fixture.reply_to_login(R1, 2, true), "a duplicate");
    }

    #[test]
    fn account_switch_logs_in_again_at_every_logged_in_replica() {
        let mut fixture = Fixture::new();
        fixture.reject_request(1, R2, Rejection::NotLoggedIn);
        fixture.reply_to_login(R2, 1, true);
        fixture.sent();
        fixture.switch("ann");
        let sent = [login(R1, 2, "ann"), login(R2, 3, "ann")];
        assert_eq!(fixture.sent(), sent);
        assert_eq!(
            fixture.logins.account_at(R2),
            0,
            "unchanged until the login succeeds"
        );
        assert!(fixture.reply_to_login(R2, 3, true));
        assert_eq!(fixture.logins.account_at(R2), 1);
    }

    #[test]
    fn rejected_login_falls_back_to_the_initial_account() {
        let mut fixture = Fixture::new();
        fixture.switch("ann");
        assert!(!fixture.reply_to_login(R1, 1, false));
        let sent = [login(R1, 1, "ann"), login(R1, 2, "root")];
        assert_eq!(fixture.sent(), sent);
    }

    #[test]
    fn invalid_login_attempt_does_not_change_the_account() {
        let mut fixture = Fixture::new();
        for is_right in [false, true] {
            let out = &mut fixture.out;
            fixture
                .logins
                .try_invalid_login(Tick(1), R1, password("ann"), out);
            let number = fixture.logins.count;
            assert!(!fixture.reply_to_login(R1, number, is_right));
        }
        let sent = [
            login(R1, 1, "ann"),
            login(R1, 2, "ann"),
            login(R1, 3, "root"),
        ];
        assert_eq!(fixture.sent(), sent);
    }

    #[test]
    fn session_is_dropped_only_if_logged_in_with_the_current_account() {
        let mut fixture = Fixture::new();
        fixture.switch("ann");
        fixture.reply_to_login(R1, 1, true);
        assert!(fixture.reject_request(10, R1, Rejection::SessionOfAnother));
        fixture.sent();
        // The client has not logged in with the new account at this replica yet.
        assert!(!fixture.reject_request(10, R2, Rejection::SessionOfAnother));
        assert_eq!(fixture.sent(), [login(R2, 2, "ann")]);
    }
}
