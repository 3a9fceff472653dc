//! Users and access tokens in the reference model.

use vsr::ids::UserId;
use vsr::machine::metadata::{Answer, Password, Refusal, TOKENS_MAX, USERS_MAX};

use super::{MetadataModel, ROOT, TokenRow, UserRow, require};

impl MetadataModel {
    pub(super) fn create_user(
        &mut self,
        name: &str,
        password: Password<'_>,
        permissions: u8,
    ) -> Result<Answer, Refusal> {
        let is_taken = self.users.iter().any(|row| row.name == name);
        require(!is_taken, Refusal::NameTaken)?;
        require(self.users.len() < USERS_MAX, Refusal::UsersFull)?;
        self.last_ids.users += 1;
        let id = UserId(self.last_ids.users);
        self.users.push(UserRow {
            id,
            name: name.to_owned(),
            hash: password.hash.to_vec(),
            permissions,
        });
        Ok(Answer::UserCreated(id))
    }

    pub(super) fn update_user(
        &mut self,
        id: UserId,
        name: &str,
        permissions: u8,
    ) -> Result<Answer, Refusal> {
        self.require_user(id)?;
        require(id != ROOT, Refusal::RootProtected)?;
        let mut others = self.users.iter().filter(|row| row.id != id);
        require(others.all(|row| row.name != name), Refusal::NameTaken)?;
        for row in self.users.iter_mut().filter(|row| row.id == id) {
            row.name = name.to_owned();
            row.permissions = permissions;
        }
        Ok(Answer::Done)
    }

    pub(super) fn change_password(
        &mut self,
        id: UserId,
        current_hash: &[u8],
        password: Password<'_>,
    ) -> Result<Answer, Refusal> {
        self.require_user(id)?;
        for row in self.users.iter_mut().filter(|row| row.id == id) {
            require(row.hash == current_hash, Refusal::WrongPassword)?;
            row.hash = password.hash.to_vec();
        }
        Ok(Answer::Done)
    }

    pub(super) fn delete_user(&mut self, id: UserId) -> Result<Answer, Refusal> {
        self.require_user(id)?;
        require(id != ROOT, Refusal::RootProtected)?;
        self.users.retain(|row| row.id != id);
        self.tokens.retain(|row| row.user != id);
        Ok(Answer::Done)
    }

    pub(super) fn create_token(&mut self, token: TokenRow) -> Result<Answer, Refusal> {
        self.require_user(token.user)?;
        let mut rows = self.tokens.iter();
        let is_same = |row: &TokenRow| row.user == token.user && row.name == token.name;
        require(!rows.any(is_same), Refusal::NameTaken)?;
        let is_taken = self.tokens.iter().any(|row| row.hash == token.hash);
        require(!is_taken, Refusal::TokenTaken)?;
        let expiry = token.expiry_micros.unwrap_or(u64::MAX);
        require(expiry > self.now_micros, Refusal::Expired)?;
        require(self.tokens.len() < TOKENS_MAX, Refusal::TokensFull)?;
        self.tokens.push(token);
        Ok(Answer::Done)
    }

    pub(super) fn delete_token(&mut self, of: UserId, name: &str) -> Result<Answer, Refusal> {
        self.require_user(of)?;
        let is_it = |row: &TokenRow| row.user == of && row.name == name;
        require(self.tokens.iter().any(is_it), Refusal::TokenNotFound)?;
        self.tokens.retain(|row| !is_it(row));
        Ok(Answer::Done)
    }
}
