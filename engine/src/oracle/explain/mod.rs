//! The context that describes a violation: requests, disabled rules and broken assumptions.

pub(super) mod assumptions;
pub(super) mod audit_findings;
pub(super) mod causes;
pub(super) mod request_owners;
