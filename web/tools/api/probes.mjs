/**
 * Turns the rustdoc JSON of a release into a crate that uses every public item with its released signature. Compiling that crate
 * against today's source is the API check. Unlike a textual diff, the compiler sees through re-exports and deprecated aliases.
 *
 *     node web/tools/api/probes.mjs OUT.rs CRATE.json...
 */
import { readFile, writeFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { Syntax, Unnameable, angled, tagged } from "./syntax.mjs";

/** @typedef {import("./syntax.mjs").Node} Node */

/** Traits that are unstable or incidental, so that no program depends on them. */
const IGNORED_TRAITS = /^(Drop|Freeze|StructuralPartialEq|TrivialClone|UnsafeUnpin|UnwindSafe|RefUnwindSafe)$/;
const PRELUDE = `#![allow(warnings)]
fn any<T>() -> T { unreachable!() }
fn type_of<T, R: std::ops::Deref<Target = T>>(_: R) -> Option<T> { None }`;
const NO_GENERICS = { params: [], where_predicates: [] };

/** @param {Node} item */
const isExhaustive = (item) => !item.attrs.includes("non_exhaustive");

/** Every import path of a crate, with the id of its item, shortest first. @param {Node} crate @returns {[string, number][]} */
function importPaths({ index, root }) {
  /** @param {Node} module @param {string} prefix @returns {[string, number][]} */
  const below = (module, prefix) =>
    module.inner.module.items.flatMap((/** @type {number} */ child) => {
      const { name, id, is_glob: isGlob } = index[child].inner.use ?? index[child];
      if (isGlob) return below(index[id], prefix);
      const path = `${prefix}::${name}`;
      return [[path, id], ...(index[id]?.inner.module ? below(index[id], path) : [])];
    });
  return below(index[root], index[root].name).sort(([a], [b]) => a.split("::").length - b.split("::").length);
}

/** One probe per line, so that a compiler error quotes the item that changed. */
class Probes {
  /** @type {string[]} */
  lines = [];

  /** @param {Node} crate @param {(definition: string[]) => string} pathOf */
  constructor(crate, pathOf) {
    /** @type {Record<number, Node>} */
    this.index = crate.index;
    /** @param {number} id @returns {string[]} */
    this.definition = (id) => crate.paths[id]?.path ?? [];
    this.syntax = new Syntax((id) => pathOf(this.definition(id)));
  }

  /** Adds the first of these alternative probes whose types can all be named. @param {(() => string)[]} forms */
  add(...forms) {
    for (const form of forms) {
      try {
        this.lines.push(`const _: () = { ${form()} };`);
        return;
      } catch (error) {
        if (!(error instanceof Unnameable)) throw error;
      }
    }
  }

  /** @param {Node} generics @param {string} parameters @param {string} body */
  probe(generics, parameters, body) {
    const { declared, where } = this.syntax.generics(generics);
    return `fn probe${angled(declared)}(${parameters})${where} { ${body} }`;
  }

  /** @param {string} path @param {Node} item */
  item(path, item) {
    const [kind, it] = tagged(item.inner);
    const self = () => path + angled(this.syntax.generics(it.generics).names);
    if (kind === "function") this.call(path, it, NO_GENERICS, this.syntax);
    if (kind === "constant") this.constant(path, it.type, NO_GENERICS, this.syntax);
    if (kind === "trait") this.trait(path, it);
    if (kind === "type_alias") {
      this.add(() => this.probe(it.generics, `it: ${self()}`, `let _: Option<${this.syntax.type(it.type)}> = Some(it);`));
    }
    if (kind === "struct") this.fields(path, item, it.kind, it.generics, self());
    for (const id of it.variants ?? []) {
      const variant = this.index[id];
      this.fields(`${path}::${variant.name}`, variant, variant.inner.variant.kind, it.generics, self());
    }
    for (const id of it.impls ?? []) this.impl(this.index[id].inner.impl);
  }

  /**
   * Reads each public field with its exact type, and builds a literal if other crates could.
   * @param {string} path @param {Node} item @param {Node} shape @param {Node} generics @param {string} self
   */
  fields(path, item, shape, generics, self) {
    const [form, it] = tagged(shape);
    const probe = (/** @type {string} */ body) => this.probe(generics, `it: &${self}`, body);
    if (it === null) return this.add(() => probe(`let _: ${self} = ${path}; if let &${path} = it {}`));
    /** @type {(number | null)[]} */
    const ids = form === "tuple" ? it : it.fields;
    const fields = ids.flatMap((id) => (id === null ? [] : [this.index[id]]));
    for (const { name, inner } of fields) {
      // The binding names the field, because rustc quotes only the end of a long line.
      const field = `${item.name}_${name}`;
      const read = (/** @type {string} */ type) => probe(`if let ${path} { ${name}: ${field}, .. } = it { let _: Option<${type}> = type_of(${field}); }`);
      this.add(
        () => read(this.syntax.with({ self }).type(inner.struct_field)),
        () => read("_"),
      );
    }
    if (fields.length < ids.length || it.has_stripped_fields || !isExhaustive(item)) return;
    const values = fields.map(({ name }) => (form === "tuple" ? "any()" : `${name}: any()`)).join(", ");
    this.add(() => probe(`let _: ${self} = ${path}${form === "tuple" ? `(${values})` : ` { ${values} }`};`));
  }

  /** @param {Node} impl */
  impl({ trait, for: type, generics, items, blanket_impl: blanket, is_negative: isNegative, is_synthetic: isAuto }) {
    // For an auto trait of a generic type, rustdoc omits the type's own bounds.
    if (blanket || isNegative || (isAuto && generics.params.some((/** @type {Node} */ param) => param.kind.type))) return;
    if (trait) {
      const [crate, ...rest] = this.definition(trait.id);
      if (crate === "wasm_bindgen" || IGNORED_TRAITS.test(rest.at(-1) ?? "")) return;
      return this.add(() => {
        const { declared, names, where } = this.syntax.generics(generics);
        const bound = this.syntax.with({ elided: "'static" }).path(trait);
        const self = this.syntax.type(type);
        return `trait Has${angled(declared)}: Sized + ${bound}${where} {} impl${angled(declared)} Has${angled(names)} for ${self}${where} {}`;
      });
    }
    const self = this.syntax.type(type);
    const syntax = this.syntax.with({ self });
    for (const { name, inner } of items.map((/** @type {number} */ id) => this.index[id])) {
      if (inner.function) this.call(`<${self}>::${name}`, inner.function, generics, syntax);
      else this.constant(`<${self}>::${name}`, inner.assoc_const.type, generics, syntax);
    }
  }

  /** @param {string} path @param {Node} type @param {Node} generics @param {Syntax} syntax */
  constant(path, type, generics, syntax) {
    this.add(
      () => this.probe(generics, "", `let _: ${syntax.type(type)} = ${path};`),
      () => `let _ = ${path};`,
    );
  }

  /**
   * Forwards the released parameters to the function and returns its result.
   * @param {string} path @param {Node} fn @param {Node} outer @param {Syntax} syntax
   */
  call(path, { sig, generics, header }, outer, syntax) {
    const forward = (/** @type {Node | null} */ output) => {
      const { declared, where } = syntax.generics(outer, generics);
      // Elided lifetimes in the result are those of `&self`, which becomes an ordinary parameter.
      const receiver = sig.inputs[0]?.[0] === "self" && sig.inputs[0][1].borrowed_ref;
      const bySelf = receiver ? syntax.with({ elided: receiver.lifetime ?? "'this" }) : syntax;
      const parameters = sig.inputs.map((/** @type {[string, Node]} */ [name, type], /** @type {number} */ at) => {
        return `p${at}: ${(name === "self" ? bySelf : syntax).type(type)}`;
      });
      const own = syntax.generics(generics).names.filter((name) => !name.startsWith("'"));
      const call = `${path}::<${own}>(${parameters.map((/** @type {string} */ _, /** @type {number} */ at) => `p${at}`).join(", ")})`;
      const qualifier = header.is_const ? "const " : header.is_async ? "async " : "";
      const head = `${qualifier}fn probe${angled([...(receiver ? ["'this"] : []), ...declared])}(${parameters.join(", ")})`;
      return `${head}${output ? ` -> ${bySelf.type(output)}` : ""}${where} { ${call}${header.is_async ? ".await" : ""}${output ? "" : ";"} }`;
    };
    this.add(
      () => forward(sig.output),
      () => forward(null),
      () => this.probe(outer, "", `let _ = ${path};`),
    );
  }

  /** Implements the trait twice: with every released item, and with only the required ones. @param {string} path @param {Node} trait */
  trait(path, { items, generics }) {
    /** @type {Node[]} */
    const members = items.map((/** @type {number} */ id) => this.index[id]);
    const define = (/** @type {Node} */ { name, inner }) => {
      if (inner.assoc_type) {
        const isFuture = this.syntax.bounds(inner.assoc_type.bounds).match(/Future<Output = (.*)>/);
        return `type ${name} = ${isFuture ? `std::future::Pending<${isFuture[1]}>` : "()"};`;
      }
      const { sig, generics: own } = inner.function;
      const { declared, where } = this.syntax.generics(own);
      const parameters = sig.inputs.map((/** @type {[string, Node]} */ [name, type]) => `${name === "self" ? name : "_"}: ${this.syntax.type(type)}`);
      const output = sig.output ? this.syntax.type(sig.output) : "()";
      const body = output.startsWith("impl std::future") ? "async { any() }" : "any()";
      return `fn ${name}${angled(declared)}(${parameters.join(", ")}) -> ${output}${where} { ${body} }`;
    };
    for (const defined of [members, members.filter(({ inner }) => !inner.function?.has_body)]) {
      this.add(() => {
        const { declared, names } = this.syntax.generics(generics);
        return `#[derive(Clone, Debug)] struct Probe; impl${angled(declared)} ${path}${angled(names)} for Probe { ${defined.map(define).join(" ")} }`;
      });
    }
  }
}

/**
 * @param {Node[]} crates The rustdoc JSON of each released crate.
 * @returns {string} Rust source that compiles only while their public API is intact.
 */
export function probeSource(crates) {
  const exported = crates.map(importPaths);
  /** The shortest import path of each item, by the path of its definition. @type {Map<string, string>} */
  const shortest = new Map(crates.flatMap((crate, at) => exported[at].toReversed().map(([path, id]) => [`${crate.paths[id]?.path}`, path])));
  const pathOf = (/** @type {string[]} */ definition) => {
    const [crate, module] = definition;
    // The standard library defines items in private submodules, and exports them from its top-level ones.
    if (/^(core|alloc|std)$/.test(crate)) return `std::${module}::${definition.at(-1)}`;
    if (/^(serde_core|wasm_bindgen)$/.test(crate)) return definition.join("::").replace("serde_core", "serde");
    const path = shortest.get(`${definition}`);
    if (!path) throw new Unnameable(definition.join("::"));
    return path;
  };
  const lines = crates.flatMap((crate, at) => {
    const probes = new Probes(crate, pathOf);
    for (const [path, id] of exported[at]) {
      probes.add(() => `use ${path} as _;`);
      if (crate.index[id]) probes.item(path, crate.index[id]);
    }
    return probes.lines;
  });
  return [PRELUDE, ...new Set(lines), ""].join("\n");
}

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const [out, ...files] = process.argv.slice(2);
  const crates = await Promise.all(files.map(async (file) => JSON.parse(await readFile(file, "utf8"))));
  await writeFile(out, probeSource(crates));
}
