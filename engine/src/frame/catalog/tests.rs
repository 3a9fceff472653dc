//! The catalog is complete, and the docs match it. `UPDATE_EXPECT=1` regenerates `docs/rules.md`.

use std::fmt::Write;

use super::*;
use crate::testing::manual_page;

#[test]
fn every_rule_has_exactly_one_topic() {
    let mut listed = Vec::from_iter(RULE_TOPICS.iter().flat_map(|(_, names)| names.split(' ')));
    listed.sort_unstable();
    assert_eq!(listed, Vec::from_iter(Mutation::all().map(Mutation::name)));
}

#[test]
fn the_rules_page_matches_the_table() {
    let current = manual_page("rules");
    let introduction = current.split("\n## ").next();
    let mut page = introduction.unwrap().to_owned();
    for rules in catalog(&Values::default())
        .rules
        .chunk_by(|a, b| a.topic == b.topic)
    {
        writeln!(page, "\n## {}", rules[0].topic).unwrap();
        for RuleEntry { id, name, .. } in rules {
            let (code, rule, instead) = (id.name(), id.rule(), id.behaviour_when_disabled());
            let title = name[..1].to_uppercase() + &name[1..];
            let links = id.invariants_at_risk().iter().map(|code| {
                let invariant = Invariant::CHECKED
                    .iter()
                    .find(|it| it.id() == *code)
                    .unwrap();
                format!(
                    "[{code} {}](invariants.md#{})",
                    invariant.name(),
                    code.to_lowercase()
                )
            });
            let links = links.collect::<Vec<_>>().join(", ");
            writeln!(page, "\n### {code}\n\n**{title}.** {rule}\n").unwrap();
            writeln!(page, "- When disabled: {instead}\n- Protects: {links}").unwrap();
            let mut mutants = crate::fuzz::MUTANTS.iter();
            let own = mutants.clone().find(|it| it.mutation == *id);
            if let Some(mutant) = own.or_else(|| mutants.find(|it| it.beside.contains(id))) {
                let disabled = crate::scenario::write_mutations(mutant.mutations());
                writeln!(
                    page,
                    "- Example: `v=1&story={}&mutations={disabled}`",
                    mutant.story
                )
                .unwrap();
            }
        }
    }
    expect_test::expect_file!["../../../../docs/rules.md"].assert_eq(&page);
}

#[test]
fn the_invariants_page_matches_the_table() {
    let page = manual_page("invariants");
    assert_eq!(page.matches("\n## I").count(), Invariant::CHECKED.len());
    for InvariantEntry {
        id,
        kind,
        meaning,
        when,
    } in catalog(&Values::default()).invariants
    {
        let (code, name) = (id.id(), id.name());
        let section = format!(
            "## {code}\n\n**{name}** ({kind}). {meaning}\n\n- Checked: {when}\n- Exceptions: "
        );
        assert!(page.contains(&section), "missing:\n{section}");
    }
}

#[test]
fn protocol_docs_mention_every_mutation() {
    let pages = ["protocol", "replicated", "membership"];
    let page = pages.map(crate::testing::manual_page).concat();
    for mutation in Mutation::all() {
        assert!(page.contains(mutation.name()), "{}", mutation.name());
    }
}
