//! Classifies URL keys: those that define the run, tracking parameters and display options.

use crate::scenario::link::keys;

/// Tracking parameters that websites and email programs append to URLs, in addition to `utm_*`.
const TRACKING_KEYS: [&str; 58] = [
    "_ga",
    "_gl",
    "_hsenc",
    "_hsmi",
    "_kx",
    "_openstat",
    "aff_id",
    "cmpid",
    "dclid",
    "dm_i",
    "ef_id",
    "epik",
    "fb_action_ids",
    "fb_ref",
    "fb_source",
    "fbclid",
    "gad_campaignid",
    "gad_source",
    "gbraid",
    "gclid",
    "gclsrc",
    "guccounter",
    "hsctatracking",
    "icid",
    "igsh",
    "igshid",
    "li_fat_id",
    "mc_cid",
    "mc_eid",
    "mibextid",
    "mkt_tok",
    "ml_subscriber",
    "ml_subscriber_hash",
    "msclkid",
    "ncid",
    "oly_anon_id",
    "oly_enc_id",
    "rb_clickid",
    "rdt_cid",
    "ref",
    "ref_src",
    "ref_url",
    "s_cid",
    "sc_cid",
    "scid",
    "share_id",
    "si",
    "spm",
    "srsltid",
    "trk",
    "ttclid",
    "twclid",
    "vero_conv",
    "vero_id",
    "wbraid",
    "wickedid",
    "yclid",
    "ysclid",
];

/// URL keys that affect only how a run is displayed. Most belong in the query string, but people
/// also put them after the `#`. `text` holds a custom story, and `challenge` names a built-in one.
const DISPLAY_KEYS: [&str; 8] = [
    "autoplay",
    "challenge",
    "embed",
    "panel",
    "sel",
    "text",
    "theme",
    "ui",
];

/// Returns the URL key that matches `text` ignoring case, if it is one that defines the run.
pub(super) fn run_key(text: &str) -> Option<&'static str> {
    keys().find(|key| key.eq_ignore_ascii_case(text))
}

/// Whether `text` is a tracking or display key, which does not affect the run.
pub(super) fn is_ignored_key(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    text.starts_with("utm_")
        || TRACKING_KEYS.contains(&text.as_str())
        || DISPLAY_KEYS.contains(&text.as_str())
}

/// Whether `text` is any known URL key, including tracking and display parameters.
pub(in crate::scenario) fn is_key(text: &str) -> bool {
    run_key(text).is_some() || is_ignored_key(text)
}
