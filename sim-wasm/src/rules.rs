//! The calls behind the editor of written rules.

use engine::bindings::rules;
use wasm_bindgen::prelude::*;

use crate::to_js;

/// Describes the rules that can be written.
#[wasm_bindgen]
pub fn rule_catalog() -> Result<JsValue, JsError> {
    to_js(&rules::rule_catalog())
}

/// Returns an expression's standard spelling and URL value, or its first error.
///
/// # Errors
/// If no rule has this name.
#[wasm_bindgen]
pub fn parse_rule(name: &str, text: &str) -> Result<JsValue, JsError> {
    to_js(&rules::parse_rule(name, text)?)
}
