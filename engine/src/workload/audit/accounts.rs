//! Audits each login against the credentials that were valid at that op of the metadata log. It maps hashes
//! to their known secrets, so it is independent of the replicas' hashing and state.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::collections::VecMap;
use vsr::ids::{Op, Tick, UserId};
use vsr::login::{Credentials, LoginOutcome, LoginRefusal};
use vsr::machine::metadata::Command;

use crate::workload::model::metadata::{MetadataModel, TokenRow, UserRow};

/// Number of past credential states to keep. Logins at a replica that lags further are not checked.
const STATES_MAX: usize = 256;
/// Once this many secrets are stored, those that no kept state refers to are pruned.
const SECRETS_MAX: usize = 1_024;
/// A secret still unused after this many metadata ops is assumed to come from a lost request.
const LOST_AFTER_OPS: u64 = 512;
/// How long a requested credential change counts as in flight.
const CHANGE_TICKS: u64 = 20;

/// The history of users and tokens along the metadata log.
#[derive(Debug)]
pub(in crate::workload) struct Accounts {
    /// Plaintext secrets, keyed by hash.
    secrets: VecMap<Rc<[u8]>, Secret>,
    /// In op order. Never empty.
    states: VecDeque<State>,
    /// The credential that a client most recently asked to change, and the tick of that request.
    pending_change: Option<(Tick, Credentials)>,
    logins_checked: u64,
}

#[derive(Debug)]
struct Secret {
    secret: Rc<[u8]>,
    learnt_at: Op,
}

/// The users and tokens that exist from op `from` until the next state.
#[derive(Debug)]
struct State {
    from: Op,
    users: Vec<UserRow>,
    tokens: Vec<TokenRow>,
}

/// What a successful login rests on. A password is needed only to log in, so it is not part of this.
#[derive(Debug)]
pub(super) struct Grant {
    pub(super) user: UserId,
    token: Option<TokenRow>,
}

impl Grant {
    pub(super) fn is_expired(&self, now_micros: u64) -> bool {
        self.token
            .as_ref()
            .is_some_and(|it| !it.is_unexpired(now_micros))
    }
}

impl Accounts {
    pub(in crate::workload) fn new(model: &MetadataModel, root_password: &Rc<[u8]>) -> Self {
        let mut accounts = Self {
            secrets: VecMap::new(),
            states: VecDeque::from([State::from_model(model, Op(0))]),
            pending_change: None,
            logins_checked: 0,
        };
        for root in &model.users {
            accounts.record_secret(&Rc::from(root.hash.as_slice()), root_password, Op(0));
        }
        accounts
    }

    /// Records the plaintext secret behind a hash. `learnt_at` is the last executed metadata op.
    pub(in crate::workload) fn record_secret(
        &mut self,
        hash: &Rc<[u8]>,
        secret: &Rc<[u8]>,
        learnt_at: Op,
    ) {
        if self.secrets.len() >= SECRETS_MAX {
            self.prune_secrets(learnt_at);
        }
        let secret = Rc::clone(secret);
        self.secrets
            .insert(Rc::clone(hash), Secret { secret, learnt_at });
    }

    fn prune_secrets(&mut self, now: Op) {
        let states = &self.states;
        let is_kept = |hash: &[u8]| states.iter().any(|state| state.contains_hash(hash));
        self.secrets
            .retain(|hash, secret| secret.learnt_at.0 + LOST_AFTER_OPS > now.0 || is_kept(hash));
    }

    /// Remembers the credential that a metadata request may invalidate, if any.
    pub(in crate::workload) fn on_request(&mut self, now: Tick, body: &[u8]) {
        let newest = self.newest();
        let proof = match Command::decode(body) {
            Ok(
                Command::ChangePassword { user, .. }
                | Command::UpdateUser { user, .. }
                | Command::DeleteUser { user },
            ) => {
                let row = newest.users.iter().find(|row| row.id == user);
                row.and_then(|row| self.password_credential(row))
            }
            Ok(Command::DeleteToken { user, name }) => {
                let mut rows = newest.tokens.iter();
                let row = rows.find(|row| row.user == user && row.name == name);
                row.and_then(|row| self.token_credential(row))
            }
            _ => None,
        };
        if let Some(proof) = proof {
            self.pending_change = Some((now, proof));
        }
    }

    /// Returns a credential that a recent request may invalidate at any moment.
    pub(in crate::workload) fn pending_change(&self, now: Tick) -> Option<&Credentials> {
        let (since, proof) = self.pending_change.as_ref()?;
        (now.0 <= since.0 + CHANGE_TICKS).then_some(proof)
    }

    /// Records the model's users and tokens as of op `executed`, if they changed.
    pub(in crate::workload) fn update(&mut self, executed: Op, model: &MetadataModel) {
        let newest = self.newest();
        if newest.users == model.users && newest.tokens == model.tokens {
            return;
        }
        if self.states.len() == STATES_MAX {
            self.states.pop_front();
        }
        self.states.push_back(State::from_model(model, executed));
        self.pending_change = None;
    }

    /// Describes how a login's result is wrong. Returns `None` if it is right or cannot be checked.
    pub(in crate::workload) fn check_login(&mut self, login: &LoginOutcome) -> Option<String> {
        let expected = self.expected_result(login)?;
        self.logins_checked += 1;
        if expected == login.answer {
            return None;
        }
        Some(format!(
            "login #{} of C{} got {:?} after op {}; expected {expected:?}",
            login.login.number, login.login.client, login.answer, login.at
        ))
    }

    /// Returns the expected result of a login, or `None` if the state needed has been discarded.
    fn expected_result(&self, login: &LoginOutcome) -> Option<Result<UserId, LoginRefusal>> {
        let (before, now) = (self.state_at(login.since)?, self.state_at(login.at)?);
        Some(match &login.login.proof {
            Credentials::Password { name, password } => {
                let (before, now) = (before.user(name), now.user(name));
                let is_same = before.map(UserRow::login_fields) == now.map(UserRow::login_fields);
                match now {
                    _ if !is_same => Err(LoginRefusal::Changed),
                    None => Err(LoginRefusal::UnknownUser),
                    Some(row) if self.secret_of(&row.hash)? == password => Ok(row.id),
                    Some(_) => Err(LoginRefusal::WrongPassword),
                }
            }
            Credentials::Token { token } => {
                let is_it = |row: &&TokenRow| {
                    self.secret_of(&row.hash)
                        .is_some_and(|secret| secret == token)
                };
                let before = before.tokens.iter().find(is_it);
                let now = now.tokens.iter().find(is_it);
                let is_same = before.map(TokenRow::login_fields) == now.map(TokenRow::login_fields);
                match now {
                    _ if !is_same => Err(LoginRefusal::Changed),
                    None => Err(LoginRefusal::UnknownToken),
                    Some(row) if row.is_unexpired(login.now_micros) => Ok(row.user),
                    Some(_) => Err(LoginRefusal::ExpiredToken),
                }
            }
        })
    }

    /// Returns what an accepted login rests on, or `None` if its token is not known.
    pub(super) fn grant(&self, user: UserId, login: &LoginOutcome) -> Option<Grant> {
        let token = match &login.login.proof {
            Credentials::Password { .. } => None,
            Credentials::Token { token } => {
                let mut rows = self.state_at(login.at)?.tokens.iter();
                Some(
                    rows.find(|row| self.secret_of(&row.hash) == Some(token))?
                        .clone(),
                )
            }
        };
        Some(Grant { user, token })
    }

    /// Whether a grant's user and token are known to exist at every op from `first` to `last`.
    pub(super) fn has_throughout(&self, grant: &Grant, first: Op, last: Op) -> bool {
        let [start, end] = [first, last].map(|op| self.states.partition_point(|it| it.from <= op));
        (1..=end).contains(&start) && self.states.range(start - 1..end).all(|it| it.has(grant))
    }

    /// Whether a grant's user or token is known not to exist at `op`.
    pub(super) fn lacks(&self, grant: &Grant, op: Op) -> bool {
        self.state_at(op).is_some_and(|it| !it.has(grant))
    }

    fn state_at(&self, op: Op) -> Option<&State> {
        let later = self.states.partition_point(|state| state.from <= op);
        self.states.get(later.checked_sub(1)?)
    }

    fn newest(&self) -> &State {
        self.states.back().expect("one state is always kept")
    }

    /// Returns the plaintext secret behind a hash, if known.
    pub(in crate::workload) fn secret_of(&self, hash: &[u8]) -> Option<&Rc<[u8]>> {
        self.secrets.get(hash).map(|known| &known.secret)
    }

    pub(in crate::workload) fn logins_checked(&self) -> u64 {
        self.logins_checked
    }

    /// Returns the passwords and tokens that are currently valid.
    pub(in crate::workload) fn valid_credentials(&self, now_micros: u64) -> Vec<Credentials> {
        let state = self.newest();
        let users = state
            .users
            .iter()
            .filter_map(|row| self.password_credential(row));
        let tokens = state
            .tokens
            .iter()
            .filter(|row| row.is_unexpired(now_micros));
        let tokens = tokens.filter_map(|row| self.token_credential(row));
        users.chain(tokens).collect()
    }

    /// Returns the credentials of users that have been deleted or renamed.
    pub(in crate::workload) fn deleted_user_credentials(&self) -> Vec<Credentials> {
        let (newest, states) = (self.newest(), self.states.iter());
        let users = states.flat_map(|state| &state.users);
        let gone = users.filter(|row| newest.user(&row.name).is_none());
        gone.filter_map(|row| self.password_credential(row))
            .collect()
    }

    pub(in crate::workload) fn deleted_token_credentials(&self) -> Vec<Credentials> {
        let (newest, states) = (self.newest(), self.states.iter());
        let tokens = states.flat_map(|state| &state.tokens);
        let is_there = |row: &TokenRow| newest.tokens.iter().any(|other| other.hash == row.hash);
        let gone = tokens.filter(|row| !is_there(row));
        gone.filter_map(|row| self.token_credential(row)).collect()
    }

    pub(in crate::workload) fn expired_token_credentials(
        &self,
        now_micros: u64,
    ) -> Vec<Credentials> {
        let tokens = self.newest().tokens.iter();
        let expired = tokens.filter(|row| !row.is_unexpired(now_micros));
        expired
            .filter_map(|row| self.token_credential(row))
            .collect()
    }

    pub(in crate::workload) fn user_names(&self) -> Vec<Rc<str>> {
        let users = self.newest().users.iter();
        users.map(|row| Rc::from(row.name.as_str())).collect()
    }

    fn password_credential(&self, row: &UserRow) -> Option<Credentials> {
        Some(Credentials::Password {
            name: Rc::from(row.name.as_str()),
            password: Rc::clone(self.secret_of(&row.hash)?),
        })
    }

    fn token_credential(&self, row: &TokenRow) -> Option<Credentials> {
        let token = Rc::clone(self.secret_of(&row.hash)?);
        Some(Credentials::Token { token })
    }
}

impl State {
    fn from_model(model: &MetadataModel, from: Op) -> Self {
        Self {
            from,
            users: model.users.clone(),
            tokens: model.tokens.clone(),
        }
    }

    fn user(&self, name: &str) -> Option<&UserRow> {
        self.users.iter().find(|row| row.name == name)
    }

    fn has(&self, grant: &Grant) -> bool {
        match &grant.token {
            None => self.users.iter().any(|row| row.id == grant.user),
            Some(token) => self
                .tokens
                .iter()
                .any(|row| (row.user, &row.hash) == (grant.user, &token.hash)),
        }
    }

    fn contains_hash(&self, hash: &[u8]) -> bool {
        let is_of_user = self.users.iter().any(|row| row.hash == hash);
        is_of_user || self.tokens.iter().any(|row| row.hash == hash)
    }
}

impl UserRow {
    /// The fields that a password login depends on.
    fn login_fields(&self) -> (UserId, &[u8]) {
        (self.id, &self.hash)
    }
}

impl TokenRow {
    /// The fields that a token login depends on.
    fn login_fields(&self) -> (UserId, Option<u64>) {
        (self.user, self.expiry_micros)
    }

    fn is_unexpired(&self, now_micros: u64) -> bool {
        self.expiry_micros.is_none_or(|expiry| now_micros < expiry)
    }
}

#[cfg(test)]
pub(super) mod tests;
