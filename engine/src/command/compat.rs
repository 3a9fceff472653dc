//! Names of earlier releases.

use crate::command::RunFlags;
use crate::error::InputError;
use crate::fuzz::FuzzOptions;
use crate::scenario::Run;

#[doc(hidden)]
impl RunFlags {
    #[deprecated = "use `phases`"]
    pub fn storm(&self, run: &Run) -> Result<FuzzOptions, InputError> {
        self.phases(run)
    }
}
