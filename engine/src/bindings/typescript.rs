//! Generates `web/pure/engine-types.ts` from the Rust types that reach the page, and fails if that file is stale.

use std::any::type_name;
use std::collections::BTreeMap;

use ts_rs::{Config, TS, TypeVisitor};

const HEADER: &str = "// Generated from the engine's Rust types. Do not edit. To update:
// UPDATE_EXPECT=1 cargo test -p engine --lib typescript
";

/// Visits every type that a wasm export returns. The types of their fields are found automatically.
fn visit_exports(types: &mut Declarations) {
    types.visit::<super::AppliedAction>();
    types.visit::<super::ChallengeRules>();
    types.visit::<super::lesson::GoalProgress>();
    types.visit::<super::CompactFrame>();
    types.visit::<super::LogRow>();
    types.visit::<super::PastedLink>();
    types.visit::<super::Series>();
    types.visit::<super::SettingRefusal>();
    types.visit::<super::StorySteps>();
    types.visit::<super::compact::FrameTables>();
    types.visit::<super::story::BuildTables>();
    types.visit::<super::job::Report>();
    types.visit::<super::job::Heartbeat>();
    types.visit::<super::rules::ParsedRule>();
    types.visit::<super::rules::RuleInfo>();
    types.visit::<super::story::StoryDocument<'_>>();
    types.visit::<super::ActionFacts>();
    types.visit::<crate::explain::account::AccountLine>();
    types.visit::<crate::explain::strip::ClientTotals>();
    types.visit::<crate::explain::edit::Edited>();
    types.visit::<crate::explain::edit::outcome::Outcome>();
    types.visit::<crate::explain::edit::slider::Adjusted>();
    types.visit::<crate::explain::edit::slider::Slider>();
    types.visit::<crate::explain::edit::offers::SliderOffer>();
    types.visit::<crate::explain::proof::cause::OutageCard>();
    types.visit::<crate::explain::lanes::Sequence>();
    types.visit::<crate::explain::strip::Strip>();
    types.visit::<crate::sim::copies::OpCopies>();
    types.visit::<crate::frame::Breakdown>();
    types.visit::<crate::frame::Catalog>();
    types.visit::<crate::frame::ChosenOutcome>();
    types.visit::<crate::frame::Details>();
    types.visit::<crate::frame::DiskTable>();
    types.visit::<crate::frame::Frame>();
    types.visit::<crate::frame::RecentChanges>();
    types.visit::<crate::frame::ViewChangeTable>();
    types.visit::<crate::frame::EventDetail>();
    types.visit::<crate::frame::Frame>();
    types.visit::<crate::explain::lookahead::Prediction>();
    types.visit::<crate::explain::lookahead::Question>();
    types.visit::<crate::explain::select::history::History>();
    types.visit::<crate::explain::select::happened::WhatHappened>();
    types.visit::<crate::frame::Vocabulary>();
    types.visit::<crate::fuzz::compare::FaultChoice>();
    types.visit::<crate::fuzz::compare::Metric>();
    types.visit::<crate::fuzz::compare::Plan>();
    types.visit::<crate::fuzz::compare::Point>();
    types.visit::<crate::fuzz::compare::Table>();
    types.visit::<crate::fuzz::compare::VariantSummary>();
    types.visit::<crate::judge::Ruling>();
    types.visit::<crate::run::Reached>();
    types.visit::<crate::trace::Milestone>();
    types.visit::<crate::trace::Row>();
    types.visit::<crate::trace::schedule::TickSchedule>();
}

struct Declarations {
    config: Config,
    /// The Rust path and the declaration, by TypeScript name.
    by_name: BTreeMap<String, (&'static str, String)>,
}

impl TypeVisitor for Declarations {
    fn visit<T: TS + 'static + ?Sized>(&mut self) {
        // Only derived types have a path. The rest are built into TypeScript.
        if T::output_path().is_none() {
            return;
        }
        let name = T::ident(&self.config);
        if let Some((first, _)) = self.by_name.get(&name) {
            assert_eq!(
                *first,
                type_name::<T>(),
                "two types are named {name}: add `ts(rename = \"...\")` to one"
            );
            return;
        }
        let docs = T::docs().unwrap_or_default();
        let source = format!("{docs}export {}", T::decl(&self.config));
        self.by_name
            .insert(name, (type_name::<T>(), lay_out(&source)));
        T::visit_dependencies(self);
    }
}

/// Puts each field, variant and comment on its own line, so that concurrent changes merge.
fn lay_out(source: &str) -> String {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut brackets = Vec::new();
    let mut rest = source;
    while let Some(letter) = rest.chars().next() {
        let mut end_line = |line: &mut String, depth: usize| {
            let text = std::mem::take(line);
            let text = text.trim();
            if !text.is_empty() {
                let indent = depth + usize::from(text.starts_with('|'));
                lines.push(format!("{}{text}\n", "  ".repeat(indent)));
            }
        };
        if let Some((comment, after)) = rest.strip_prefix("/**").and_then(|it| it.split_once("*/"))
        {
            let words = comment.split_whitespace().filter(|word| *word != "*");
            end_line(&mut line, brackets.len());
            line = format!("/** {} */", words.collect::<Vec<_>>().join(" "));
            end_line(&mut line, brackets.len());
            rest = after;
            continue;
        }
        rest = &rest[letter.len_utf8()..];
        let depth = brackets.len();
        if letter == '}' || (letter == '|' && depth == 0) {
            end_line(&mut line, depth);
        }
        line.push(letter);
        match letter {
            '{' | '[' | '<' | '(' => brackets.push(letter),
            '}' | ']' | '>' | ')' => drop(brackets.pop()),
            _ => {}
        }
        if rest.is_empty() || (matches!(letter, '{' | ',') && brackets.last() == Some(&'{')) {
            end_line(&mut line, depth);
        }
    }
    lines.concat()
}

#[test]
fn generated_types_are_current() {
    let mut types = Declarations {
        // JSON has no big integers. Only pairs are typed as tuples.
        config: Config::new()
            .with_large_int("number")
            .with_array_tuple_limit(2),
        by_name: BTreeMap::new(),
    };
    visit_exports(&mut types);
    let mut file = vec![HEADER];
    file.extend(types.by_name.values().map(|(_, source)| source.as_str()));
    expect_test::expect_file!["../../../web/pure/engine-types.ts"].assert_eq(&file.join("\n"));
}
