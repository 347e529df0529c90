# One pull request a month for each ecosystem. Rust itself, including the Dockerfile's image, and the tools in
# `[workspace.metadata.tools]` are updated by hand. So are the crates of wasm-bindgen, as CONTRIBUTING.md describes.
version: 2

updates:
  - package-ecosystem: cargo
    directory: /
    schedule:
      interval: monthly
    # The manifests stay as they are. Many of their versions are deliberate: the oldest that the library supports, the
    # one that yew or axum uses too, or one whose types are part of our public API.
    versioning-strategy: lockfile-only
    allow:
      - dependency-type: all
    ignore:
      # Their output must suit the pinned `wasm-split-cli`.
      - dependency-name: wasm_split_*
    groups:
      crates:
        patterns: ["*"]
    commit-message:
      prefix: chore(deps)

  - package-ecosystem: npm
    # The other folders are pinned, and the description in each `package.json` says why.
    directories:
      - /xtask/npm/axe-core
      - /xtask/npm/e2e
      - /xtask/npm/esbuild
    schedule:
      interval: monthly
    ignore:
      # A new major version may need a newer Node.js than the tests require.
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
      # docs/SIGNALLING.md compares our server with these versions.
      - dependency-name: peer
      - dependency-name: peerjs
    groups:
      npm:
        patterns: ["*"]
    commit-message:
      prefix: chore(deps)

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
    commit-message:
      prefix: chore(deps)
