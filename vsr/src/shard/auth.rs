//! Authentication and authorization for one replica, shared by its shards. Logins are checked
//! against the local copy of the metadata group's users and tokens, and are forgotten in a crash. A
//! request is admitted only if its client is logged in as the user who opened its session.
//!
//! Only shard 0, which owns the metadata group, logs clients in, and it logs them out when their
//! user or token is deleted. The other shards read the same table, and check token expiry
//! themselves.

use std::cell::RefCell;
use std::rc::Rc;

use crate::collections::VecMap;
use crate::digest::checksum_bytes;
use crate::ids::{ClientId, UserId};
use crate::machine::Metadata;
use crate::machine::metadata::{StoredPassword, Token};
use crate::protocol::login::{Credentials, Login, LoginRefusal};
use crate::protocol::message::{Operation, Rejection, Request};
use crate::protocol::sessions::Sessions;
use crate::shard::secrets::{SecretHasher, verify_password};

/// Tracks which user each client is logged in as, on this replica.
#[derive(Debug)]
pub struct Authenticator {
    secrets: SecretHasher,
    logins: RefCell<VecMap<ClientId, ActiveLogin>>,
}

/// A client's current login.
#[derive(Debug)]
struct ActiveLogin {
    /// The [`Login::number`] of the attempt that succeeded.
    number: u64,
    account: Account,
}

/// The user that a login names, with the stored credential to check it against.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Account {
    pub(crate) user: UserId,
    credential: StoredCredential,
}

/// A hashed password or token from the metadata group.
#[derive(Clone, Debug, PartialEq, Eq)]
enum StoredCredential {
    Password(StoredPassword),
    Token(Token),
}

impl Authenticator {
    #[must_use]
    pub fn new(secrets: SecretHasher) -> Self {
        Self {
            secrets,
            logins: RefCell::default(),
        }
    }

    /// Returns the account that the credentials name, without verifying a password.
    #[must_use]
    pub(crate) fn look_up(
        &self,
        credentials: &Credentials,
        metadata: &Metadata,
    ) -> Option<Account> {
        match credentials {
            Credentials::Password { name, .. } => {
                let (user, found) = metadata.user_named(name)?;
                let credential = StoredCredential::Password(found.password().clone());
                Some(Account { user, credential })
            }
            Credentials::Token { token } => {
                let (user, found) = metadata.token_by_hash(&self.secrets.hash_token(token))?;
                let credential = StoredCredential::Token(found.clone());
                Some(Account { user, credential })
            }
        }
    }

    /// Verifies a login and, on success, logs the client in. Verification takes time, so the
    /// account must still equal `before`, the result of the lookup when the login arrived.
    ///
    /// # Errors
    /// Fails if the login is refused. Any earlier login of the client stays valid.
    pub(crate) fn authenticate(
        &self,
        login: &Login,
        before: Option<&Account>,
        metadata: &Metadata,
        now_micros: u64,
    ) -> Result<UserId, LoginRefusal> {
        let now = self.look_up(&login.proof, metadata);
        if now.as_ref() != before {
            return Err(LoginRefusal::Changed);
        }
        let account = verify_credentials(&login.proof, now, now_micros)?;
        let user = account.user;
        self.record_login(login, account);
        Ok(user)
    }

    /// Records a successful login, unless the client has since completed a newer one.
    fn record_login(&self, login: &Login, account: Account) {
        let mut known = self.logins.borrow_mut();
        let latest = known.get(&login.client).map_or(0, |known| known.number);
        if login.number >= latest {
            let entered = ActiveLogin {
                number: login.number,
                account,
            };
            known.insert(login.client, entered);
        }
    }

    /// Logs out every client whose user or token was deleted. A password change keeps logins.
    pub(crate) fn revoke_deleted(&self, metadata: &Metadata) {
        self.logins.borrow_mut().retain(|_, known| {
            let user = known.account.user;
            match &known.account.credential {
                StoredCredential::Password(_) => metadata.has_user(user),
                StoredCredential::Token(token) => metadata
                    .token_by_hash(&token.hash)
                    .is_some_and(|it| it.0 == user),
            }
        });
    }

    /// Returns the client's logged-in user. Logs the client out if its token has expired.
    #[must_use]
    pub(crate) fn user_of(&self, client: ClientId, now_micros: u64) -> Option<UserId> {
        let mut known = self.logins.borrow_mut();
        let account = &known.get(&client)?.account;
        let user = account.user;
        if matches!(&account.credential, StoredCredential::Token(token) if token.is_expired(now_micros))
        {
            known.remove(&client);
            return None;
        }
        Some(user)
    }

    /// Authorizes a request and returns the version to replicate. A registration gets the user's id
    /// as its body, and secrets in any other request are replaced by hashes.
    ///
    /// # Errors
    /// Fails if the client is not logged in, or if another user opened its session.
    pub(crate) fn admit(
        &self,
        request: &Rc<Request>,
        sessions: &Sessions,
        now_micros: u64,
    ) -> Result<Rc<Request>, Rejection> {
        let user = self.user_of(request.client, now_micros);
        let user = user.ok_or(Rejection::NotLoggedIn)?.0.to_le_bytes();
        match request.operation {
            Operation::Register => Ok(with_body(request, Rc::from(user))),
            Operation::Root | Operation::Machine | Operation::Reconfigure => {
                let opened_by = sessions.session_owner(request.client, request.session);
                if opened_by.is_some_and(|opened_by| *opened_by != user) {
                    return Err(Rejection::SessionOfAnother);
                }
                let redacted = self.secrets.hash_secrets(&request.body);
                Ok(redacted.map_or_else(
                    || Rc::clone(request),
                    |redacted| with_body(request, redacted.body),
                ))
            }
        }
    }
}

fn verify_credentials(
    credentials: &Credentials,
    found: Option<Account>,
    now_micros: u64,
) -> Result<Account, LoginRefusal> {
    match (credentials, found) {
        (Credentials::Password { .. }, None) => Err(LoginRefusal::UnknownUser),
        (Credentials::Token { .. }, None) => Err(LoginRefusal::UnknownToken),
        (Credentials::Password { password, .. }, Some(account)) => match &account.credential {
            StoredCredential::Password(stored) if verify_password(password, stored) => Ok(account),
            StoredCredential::Password(_) | StoredCredential::Token(_) => {
                Err(LoginRefusal::WrongPassword)
            }
        },
        (Credentials::Token { .. }, Some(account)) => match &account.credential {
            // The token was looked up by its hash, so only its expiry is left to check.
            StoredCredential::Token(token) if !token.is_expired(now_micros) => Ok(account),
            StoredCredential::Token(_) | StoredCredential::Password(_) => {
                Err(LoginRefusal::ExpiredToken)
            }
        },
    }
}

fn with_body(request: &Request, body: Rc<[u8]>) -> Rc<Request> {
    Rc::new(Request {
        client: request.client,
        session: request.session,
        request: request.request,
        operation: request.operation,
        body_checksum: checksum_bytes(&body),
        body,
    })
}

#[cfg(test)]
mod tests;
