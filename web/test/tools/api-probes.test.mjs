/** The API check, on a small crate: it must reject every kind of break, and accept aliases and additions. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { probeSource } from "../../tools/api/probes.mjs";

const RELEASED = `
  pub use disk::Disk;
  pub mod disk {
    #[derive(Clone)] pub struct Disk { pub size: u32, pub label: Box<String> }
    impl Disk { pub fn read(&self, block: u32) -> &str { "" } }
  }
  pub enum Fault { Tear, Slow(u16) }
  pub trait Goal { fn name(&self) -> String; fn is_late(&self) -> bool { false } }
  pub const SLOTS: u8 = 1;`;

const folder = mkdtempSync(join(tmpdir(), "api-"));
after(() => rmSync(folder, { recursive: true }));

function compile(program, name, source, flags) {
  writeFileSync(join(folder, `${name}.rs`), source);
  const args = ["--edition=2024", "--crate-type=lib", "--cap-lints=allow", "--out-dir", folder, ...flags, join(folder, `${name}.rs`)];
  return spawnSync(program, args, { cwd: import.meta.dirname, encoding: "utf8", env: { ...process.env, RUSTC_BOOTSTRAP: "1" } });
}

compile("rustdoc", "demo", RELEASED, ["-Zunstable-options", "--output-format=json"]);
const probes = probeSource([JSON.parse(readFileSync(join(folder, "demo.json"), "utf8"))]);

function checkAfter(edit) {
  const built = compile("rustc", "demo", edit(RELEASED), ["--emit=metadata"]);
  assert.equal(built.status, 0, built.stderr);
  return compile("rustc", "probes", probes, ["--emit=metadata", "--extern", `demo=${join(folder, "libdemo.rmeta")}`]);
}

test("renames with aliases and additions pass", () => {
  const { status, stderr } = checkAfter((source) =>
    source
      .replace("pub struct Disk", "pub struct Device")
      .replace("impl Disk {", 'pub use Device as Disk; impl Device { pub fn load(&self, block: u32) -> &str { "" } #[deprecated]')
      .replace("Tear,", "Tear, Hang,"),
  );
  assert.equal(status, 0, stderr);
});

for (const [change, from, to, quoted] of [
  ["a renamed method", "fn read", "fn load", "read"],
  ["a retyped parameter", "block: u32", "block: u64", "read"],
  ["a retyped result", '&str { "" }', "String { String::new() }", "read"],
  ["a retyped field", "Box<String>", "Box<Box<String>>", "label"],
  ["a new field", "pub size: u32,", "pub size: u32, pub is_full: bool,", "is_full"],
  ["a removed variant", "Tear,", "", "Tear"],
  ["a retyped variant", "Slow(u16)", "Slow(u32)", "Slow"],
  ["a removed derive", "#[derive(Clone)]", "", "Clone"],
  ["a removed re-export", "pub use disk::Disk;", "", "Disk"],
  ["a retyped constant", "SLOTS: u8", "SLOTS: u16", "SLOTS"],
  ["a trait method that lost its default", "-> bool { false }", "-> bool;", "is_late"],
]) {
  test(`${change} fails`, () => {
    const { status, stderr } = checkAfter((source) => source.replace(from, to));
    assert.notEqual(status, 0);
    assert.match(stderr, new RegExp(quoted));
  });
}
