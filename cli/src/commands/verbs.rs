//! `verbs`: lists the words of the script language, from the tables that the story editor completes from.

use serde_json::json;

use crate::output::out;

pub(crate) fn run() -> u8 {
    let vocabulary = json!(engine::frame::vocabulary());
    for (key, heading) in [
        (
            "verbs",
            "Verbs, by example. In a URL: act=100.crash.0_300.restart.0",
        ),
        ("conditions", "\nConditions, after when-, expect- or never-"),
        ("messages", "\nMessage types, for filter and hold"),
    ] {
        out::line(heading);
        for term in vocabulary[key].as_array().into_iter().flatten() {
            let [label, detail] =
                ["label", "detail"].map(|it| term[it].as_str().unwrap_or_default());
            out::line(format!("  {label:<32} {detail}").trim_end());
        }
    }
    0
}
