# An update that moves a golden hash changes what share URLs replay. See "Determinism" in CONTRIBUTING.md.
version: 2
updates:
  - package-ecosystem: cargo
    directory: /
    schedule:
      interval: monthly
    groups:
      # The library and the command in xtask/bindgen must have exactly the same version.
      wasm-bindgen:
        patterns: ["wasm-bindgen*", js-sys]
      rust:
        exclude-patterns: ["wasm-bindgen*", js-sys]
        update-types: [minor, patch]
  - package-ecosystem: npm
    directory: /web
    schedule:
      interval: monthly
    groups:
      web:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
