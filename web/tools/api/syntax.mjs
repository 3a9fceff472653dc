/** Prints the types, bounds and generics of rustdoc JSON as Rust source. */

/** @typedef {Record<string, any>} Node A value of rustdoc JSON, whose schema is the `rustdoc-types` crate. */

/** Thrown for a type that other crates can use but not name, such as one in a private module. */
export class Unnameable extends Error {}

/** @param {string[]} parts */
export const angled = (parts) => (parts.length > 0 ? `<${parts.join(", ")}>` : "");

/** Splits a tagged enum into its tag and content. @param {Node | string} node @returns {[string, any]} */
export const tagged = (node) => (typeof node === "string" ? [node, null] : Object.entries(node)[0]);

export class Syntax {
  /**
   * @param {(id: number) => string} pathOf The import path of an item.
   * @param {{ self?: string, elided?: string }} [names] Replacements for `Self` and for elided lifetimes.
   */
  constructor(pathOf, names = {}) {
    this.pathOf = pathOf;
    this.names = names;
  }

  /** @param {{ self?: string, elided?: string }} names */
  with(names) {
    return new Syntax(this.pathOf, { ...this.names, ...names });
  }

  /** @param {Node} type @returns {string} */
  type(type) {
    const [kind, it] = tagged(type);
    switch (kind) {
      case "primitive":
        return it === "never" ? "!" : it;
      case "generic":
        return it === "Self" ? (this.names.self ?? it) : it;
      case "resolved_path":
        return this.path(it);
      case "tuple":
        return `(${it.map((/** @type {Node} */ part) => `${this.type(part)},`).join(" ")})`;
      case "slice":
        return `[${this.type(it)}]`;
      case "array":
        return `[${this.type(it.type)}; ${it.len}]`;
      case "borrowed_ref": {
        const target = this.type(it.type);
        const isSum = "dyn_trait" in it.type || "impl_trait" in it.type;
        return `&${this.lifetime(it.lifetime)} ${it.is_mutable ? "mut " : ""}${isSum ? `(${target})` : target}`;
      }
      case "impl_trait":
        return `impl ${this.bounds(it)}`;
      case "dyn_trait": {
        const traits = it.traits.map((/** @type {Node} */ bound) => this.path(bound.trait));
        return `dyn ${[...traits, ...(it.lifetime ? [this.lifetime(it.lifetime)] : [])].join(" + ")}`;
      }
      case "function_pointer":
        return `fn${this.callable(
          it.sig.inputs.map((/** @type {Node[]} */ input) => input[1]),
          it.sig.output,
        )}`;
      case "qualified_path":
        return `<${this.type(it.self_type)} as ${this.path(it.trait)}>::${it.name}`;
      default:
        throw new Error(`unsupported kind of type in rustdoc JSON: ${kind}`);
    }
  }

  /** @param {string | null} name */
  lifetime(name) {
    return name && name !== "'_" ? name : (this.names.elided ?? "'_");
  }

  /** @param {Node} path @returns {string} */
  path({ id, args }) {
    if (args?.parenthesized) return this.pathOf(id) + this.callable(args.parenthesized.inputs, args.parenthesized.output);
    const { args: plain = [], constraints = [] } = args?.angle_bracketed ?? {};
    const argument = (/** @type {Node} */ it) => (it.type ? this.type(it.type) : (it.const?.expr ?? this.lifetime(it.lifetime)));
    const constraint = (/** @type {Node} */ { name, binding }) =>
      binding.equality ? `${name} = ${argument(binding.equality)}` : `${name}: ${this.bounds(binding.constraint)}`;
    return this.pathOf(id) + angled([...plain.map(argument), ...constraints.map(constraint)]);
  }

  /** The `(A, B) -> C` of a closure or function pointer, which elides lifetimes by itself. @param {Node[]} inputs @param {Node | null} output */
  callable(inputs, output) {
    const inner = this.with({ elided: "'_" });
    return `(${inputs.map((input) => inner.type(input)).join(", ")})${output ? ` -> ${inner.type(output)}` : ""}`;
  }

  /** @param {Node[]} bounds @returns {string} */
  bounds(bounds) {
    const bound = (/** @type {Node} */ it) => {
      if (it.outlives) return this.lifetime(it.outlives);
      if (it.use) return `use<${it.use.map((/** @type {Node} */ name) => name.param ?? this.lifetime(name.lifetime)).join(", ")}>`;
      return (it.trait_bound.modifier === "maybe" ? "?" : "") + this.path(it.trait_bound.trait);
    };
    return bounds.map(bound).join(" + ");
  }

  /**
   * Merges the generics of nested items, such as an impl block and its method.
   * @param {Node[]} scopes
   * @returns {{ declared: string[], names: string[], where: string }}
   */
  generics(...scopes) {
    const all = scopes.flatMap((scope) => scope.params).filter((param) => !param.kind.type?.is_synthetic);
    const params = [...all.filter((param) => param.kind.lifetime), ...all.filter((param) => !param.kind.lifetime)];
    const declare = (/** @type {Node} */ { name, kind }) => {
      if (kind.const) return `const ${name}: ${this.type(kind.const.type)}`;
      return `${name}: ${kind.type ? this.bounds(kind.type.bounds) : kind.lifetime.outlives.join(" + ")}`;
    };
    const predicates = scopes.flatMap((scope) => scope.where_predicates).map(({ bound_predicate: it }) => `${this.type(it.type)}: ${this.bounds(it.bounds)}`);
    const where = predicates.length > 0 ? ` where ${predicates.join(", ")}` : "";
    return { declared: params.map(declare), names: params.map((param) => param.name), where };
  }
}
