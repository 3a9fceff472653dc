//! The question that an experiment answers, as the title of its results.

use super::faults::name_of;
use super::vary::{OMIT, Variant};
use crate::explain::edit::quantity::FaultQuantity;
use crate::scenario::written::rule_of_key;
use crate::scenario::{Run, Setting};

/// Such as `How does changing the number of replicas affect clients in a run with a crash?`
pub(super) fn title(original: &Run, variants: &[Variant]) -> String {
    let Variant {
        faults, settings, ..
    } = &variants[0];
    let scene = only_fault(original).filter(|_| faults.is_empty());
    let scene = scene.map_or(String::new(), |noun| {
        let has_vowel = noun.starts_with(['a', 'e', 'i', 'o', 'u']);
        format!(
            " in a run with {} {noun}",
            if has_vowel { "an" } else { "a" }
        )
    });
    let only_omits = faults.is_empty() && settings.len() == 1 && !omitted(variants).is_empty();
    let change = if only_omits { "omitting" } else { "changing" };
    let varied = varied(original, variants);
    format!("How does {change} {varied} affect clients{scene}?")
}

/// Such as `the number of replicas and packet loss`.
pub(super) fn varied(original: &Run, variants: &[Variant]) -> String {
    let variant = &variants[0];
    let of_faults = variant.faults.iter().map(|it| {
        let quantity = if it.quantity.is_length {
            "length"
        } else {
            "start"
        };
        format!(
            "the {quantity} of the {}",
            name_of(original, &it.quantity.fault)
        )
    });
    let of_settings = variant
        .settings
        .iter()
        .map(|(key, _)| subject(key, variants));
    let mut subjects = Vec::from_iter(of_faults.chain(of_settings));
    let last = subjects.pop().unwrap_or_default();
    match subjects.is_empty() {
        true => last,
        false => format!("{} and {last}", subjects.join(", ")),
    }
}

/// The verbs that any variant leaves out.
fn omitted(variants: &[Variant]) -> Vec<&str> {
    let mut verbs = Vec::new();
    for verb in variants.iter().filter_map(Variant::omitted) {
        if !verbs.contains(&verb) {
            verbs.push(verb);
        }
    }
    verbs
}

fn subject(key: &str, variants: &[Variant]) -> String {
    if let Some(rule) = rule_of_key(key) {
        return format!("the {} rule", rule.name());
    }
    match (key, Setting::from_name(key)) {
        (OMIT, _) if omitted(variants).is_empty() => "the actions".to_owned(),
        (OMIT, _) => format!("the {} actions", omitted(variants).join(" or ")),
        ("faults", _) => "the fault profile".to_owned(),
        ("mutations", _) => "the disabled rules".to_owned(),
        ("partitions", _) => "the number of topic partitions".to_owned(),
        ("replicas" | "clients" | "shards", _) => format!("the number of {key}"),
        (_, Some(setting)) => {
            let label = setting.label();
            let (first, rest) = label.split_at(1);
            let is_acronym = rest.starts_with(char::is_uppercase);
            let first = if is_acronym {
                first.to_owned()
            } else {
                first.to_ascii_lowercase()
            };
            let article = if setting.is_probability() { "" } else { "the " };
            format!("{article}{first}{rest}")
        }
        _ => key.to_owned(),
    }
}

/// What to call the run's fault, if it has just one.
fn only_fault(run: &Run) -> Option<&'static str> {
    let openers = run
        .acts
        .iter()
        .filter(|it| it.action.verb.is_fault())
        .count();
    let fault = FaultQuantity::all(run)
        .into_iter()
        .find(|it| it.is_length)?
        .fault;
    (fault.acts.len() == openers && run.story.actions().is_empty()).then_some(fault.noun)
}
