//! Parses and formats the names of mutations (disabled protocol rules), such as `M03-M09`.

use vsr::mutation::{Mutation, Mutations};

use super::problem::Problem;
use crate::error::InputError;

pub(super) fn parse_mutation(name: &str) -> Result<Mutation, Problem> {
    let code = format!("M{:0>2}", name.strip_prefix(['m', 'M']).unwrap_or(name));
    Mutation::from_name(&code).ok_or_else(|| {
        let names: Vec<_> = Mutation::all().map(Mutation::name).collect();
        let expected = format!("a mutation: {}", names.join(", "));
        Problem::invalid(name, expected)
    })
}

pub(super) fn parse_mutations(text: &str) -> Result<Mutations, Problem> {
    let mut mutations = Mutations::NONE;
    for name in text.split('-') {
        let mutation = parse_mutation(name)?;
        if mutations.contains(mutation) {
            return Err(Problem::new(format!("{name} twice"), "each mutation once"));
        }
        mutations = mutations.with(mutation, true);
    }
    Ok(mutations)
}

/// Formats mutations in URL syntax, such as `M03-M09`. An empty set gives an empty string.
#[must_use]
pub fn write_mutations(mutations: Mutations) -> String {
    let names: Vec<_> = mutations.iter().map(Mutation::name).collect();
    names.join("-")
}

/// Parses a list of mutations, such as `M03-M09`. `what` names the input in errors.
///
/// # Errors
/// If a mutation is unknown or repeated.
pub(crate) fn mutations_from_text(what: &str, text: &str) -> Result<Mutations, InputError> {
    parse_mutations(text).map_err(|problem| problem.at(what))
}
