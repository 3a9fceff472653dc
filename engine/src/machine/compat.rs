//! Names of earlier releases.

use crate::ids::UserId;
use crate::machine::metadata::{Answer, Refusal, Token};
use crate::machine::{Command, Metadata};

#[doc(hidden)]
impl<'a> Command<'a> {
    #[deprecated = "use `is_unreplicated`"]
    pub fn is_for_notes(self) -> bool {
        self.is_unreplicated()
    }
}

#[doc(hidden)]
impl Answer {
    #[deprecated = "use `describe`"]
    pub fn words(&self) -> String {
        self.describe()
    }
}

#[doc(hidden)]
impl Refusal {
    #[deprecated = "use `describe`"]
    pub fn words(self) -> &'static str {
        self.describe()
    }
}

#[doc(hidden)]
impl Metadata {
    #[deprecated = "use `token_by_hash`"]
    pub fn token_of(&self, hash: &[u8]) -> Option<(UserId, &Token)> {
        self.token_by_hash(hash)
    }
}
