//! Names of earlier releases.

#![expect(non_upper_case_globals, reason = "aliases of renamed variants")]

use crate::journal::Decision;

#[doc(hidden)]
impl Decision {
    #[deprecated = "use `RewriteHeader`"]
    pub const Heal: Self = Self::RewriteHeader;
    #[deprecated = "use `Truncate`"]
    pub const Cut: Self = Self::Truncate;
}
