//! The front of a replica, shared by its shards: which client is known as which user, for one life. It
//! judges logins by the metadata group's users and tokens as they are here, and lets a request pass
//! only from a client that is known, under a session that the same user opened. Must never know the
//! world, nor keep a secret.
//!
//! Shard 0 owns the metadata group: it alone lets clients in, and puts out those whose user or token is
//! gone. The others read what it wrote, as they do with the catalogue, and see for themselves what has
//! expired.

use std::cell::RefCell;
use std::rc::Rc;

use crate::collections::VecMap;
use crate::digest::checksum_bytes;
use crate::ids::{ClientId, UserId};
use crate::machine::Metadata;
use crate::machine::metadata::{StoredPassword, Token};
use crate::shard::secrets::{Secrets, is_password};
use crate::vsr::login::{Login, LoginRefusal, Proof};
use crate::vsr::message::{Operation, Rejection, Request};
use crate::vsr::sessions::Sessions;

/// Who is let in.
#[derive(Debug)]
pub struct Front {
    secrets: Secrets,
    known: RefCell<VecMap<ClientId, Known>>,
}

/// A client that is let in.
#[derive(Debug)]
struct Known {
    /// The number of the login.
    number: u64,
    as_whom: Account,
}

/// What a client that logs in asks to be known by, as the metadata group has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    /// The user.
    pub user: UserId,
    kept: Kept,
}

/// What is kept of a secret.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Kept {
    Password(StoredPassword),
    Token(Token),
}

impl Front {
    /// Nobody is let in yet.
    #[must_use]
    pub fn new(secrets: Secrets) -> Self {
        Self {
            secrets,
            known: RefCell::default(),
        }
    }

    /// What a login names, where there is such a thing.
    #[must_use]
    pub fn look_up(&self, proof: &Proof, metadata: &Metadata) -> Option<Account> {
        match proof {
            Proof::Password { name, .. } => {
                let (user, found) = metadata.user_named(name)?;
                let kept = Kept::Password(found.password().clone());
                Some(Account { user, kept })
            }
            Proof::Token { token } => {
                let (user, found) = metadata.token_of(&self.secrets.of_token(token))?;
                let kept = Kept::Token(found.clone());
                Some(Account { user, kept })
            }
        }
    }

    /// Judges a login and lets its client in, where that is right. Checking a secret takes time: what
    /// was looked up before must still stand `now`.
    ///
    /// # Errors
    /// Where the client may not come in; whoever it was known as before, it stays.
    pub fn judge(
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
        let account = is_right(&login.proof, now, now_micros)?;
        let user = account.user;
        self.let_in(login, account);
        Ok(user)
    }

    /// A login that was overtaken by a later one of the same client changes nothing.
    fn let_in(&self, login: &Login, as_whom: Account) {
        let mut known = self.known.borrow_mut();
        let latest = known.get(&login.client).map_or(0, |known| known.number);
        if login.number >= latest {
            let entered = Known {
                number: login.number,
                as_whom,
            };
            known.insert(login.client, entered);
        }
    }

    /// Puts out every client whose user or token is gone. Who changes a password leaves those in who
    /// came by the old one.
    pub fn follow(&self, metadata: &Metadata) {
        self.known.borrow_mut().retain(|_, known| {
            let user = known.as_whom.user;
            match &known.as_whom.kept {
                Kept::Password(_) => metadata.has_user(user),
                Kept::Token(token) => metadata
                    .token_of(&token.hash)
                    .is_some_and(|it| it.0 == user),
            }
        });
    }

    /// Who a client is known as. A token whose time has passed is good for nothing more.
    #[must_use]
    pub fn user_of(&self, client: ClientId, now_micros: u64) -> Option<UserId> {
        let mut known = self.known.borrow_mut();
        let as_whom = &known.get(&client)?.as_whom;
        let user = as_whom.user;
        if matches!(&as_whom.kept, Kept::Token(token) if token.is_expired(now_micros)) {
            known.remove(&client);
            return None;
        }
        Some(user)
    }

    /// What the group gets of a request: a register says who opens the session, and there are hashes in
    /// the place of secrets.
    ///
    /// # Errors
    /// Where the client is not let in, or its session was opened by another user.
    pub fn admit(
        &self,
        request: &Rc<Request>,
        sessions: &Sessions,
        now_micros: u64,
    ) -> Result<Rc<Request>, Rejection> {
        let user = self.user_of(request.client, now_micros);
        let user = user.ok_or(Rejection::NotLoggedIn)?.0.to_le_bytes();
        match request.operation {
            Operation::Register => Ok(with_body(request, Rc::from(user))),
            Operation::Root | Operation::Machine => {
                let opened_by = sessions.opened_by(request.client, request.session);
                if opened_by.is_some_and(|opened_by| *opened_by != user) {
                    return Err(Rejection::SessionOfAnother);
                }
                let sealed = self.secrets.seal(&request.body);
                Ok(sealed.map_or_else(
                    || Rc::clone(request),
                    |sealed| with_body(request, sealed.body),
                ))
            }
        }
    }
}

/// Whether a login shows what it must.
fn is_right(
    proof: &Proof,
    found: Option<Account>,
    now_micros: u64,
) -> Result<Account, LoginRefusal> {
    match (proof, found) {
        (Proof::Password { .. }, None) => Err(LoginRefusal::UnknownUser),
        (Proof::Token { .. }, None) => Err(LoginRefusal::UnknownToken),
        (Proof::Password { password, .. }, Some(account)) => match &account.kept {
            Kept::Password(stored) if is_password(password, stored) => Ok(account),
            Kept::Password(_) | Kept::Token(_) => Err(LoginRefusal::WrongPassword),
        },
        (Proof::Token { .. }, Some(account)) => match &account.kept {
            // It was found by its hash.
            Kept::Token(token) if !token.is_expired(now_micros) => Ok(account),
            Kept::Token(_) | Kept::Password(_) => Err(LoginRefusal::ExpiredToken),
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
