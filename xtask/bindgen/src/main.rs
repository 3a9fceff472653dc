//! A `wasm-bindgen` command with only the flags that the builds of this and earlier epochs pass.
//!
//! It calls the same library as `wasm-bindgen-cli`, whose test runner and web server make it
//! several times slower to compile.

use anyhow::{Context, Result, bail, ensure};
use std::env;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    // The defaults of `wasm-bindgen-cli`, where they differ from the library's.
    bindgen.typescript(true).omit_default_module_path(false);
    let mut out_dir = None;
    let mut words = env::args().skip(1);
    while let Some(word) = words.next() {
        if !word.starts_with('-') {
            bindgen.input_path(word);
            continue;
        }
        let (flag, attached) = match word.split_once('=') {
            Some((flag, value)) => (flag, Some(value.to_owned())),
            None => (word.as_str(), None),
        };
        let value = || {
            let value = attached.or_else(|| words.next());
            value.with_context(|| format!("{flag} takes a value"))
        };
        match flag {
            "--version" => {
                println!("wasm-bindgen {}", wasm_bindgen_shared::version());
                return Ok(());
            }
            "--target" => {
                ensure!(value()? == "web", "only --target=web is supported");
                bindgen.web(true)?;
            }
            "--out-dir" => out_dir = Some(value()?),
            "--out-name" => _ = bindgen.out_name(&value()?),
            "--no-typescript" => _ = bindgen.typescript(false),
            "--remove-name-section" => _ = bindgen.remove_name_section(true),
            _ => bail!("{flag} is not supported: put the full wasm-bindgen-cli on PATH"),
        }
    }
    bindgen.generate(out_dir.context("--out-dir is missing")?)
}
