# The test command with its slow checks: `cargo xtask test --all`.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A newer commit of a branch makes the run of an older one pointless.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  CARGO_TERM_COLOR: always
  # Where xtask keeps the build tools that it obtains.
  SEESAW_CACHE: /home/runner/.cache/seesaw

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4

      # The newest stable release could have other lints, counts of instructions and a new rustdoc format.
      - name: Install the Rust version of the committed counts
        run: |
          version=$(jq --raw-output .rustc xtask/counts.json)
          rustup toolchain install "$version" --profile minimal --component clippy,rustfmt
          echo "RUSTUP_TOOLCHAIN=$version" >> "$GITHUB_ENV"

      - name: Cache the sources of dependencies
        uses: actions/cache@v4
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            ~/.cargo/git/db
          key: cargo-${{ runner.os }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: cargo-${{ runner.os }}-

      # The versions of the tools are in these two files. An entry that is restored under an older
      # key still helps: tools of other versions in it are ignored.
      - name: Cache the build tools
        uses: actions/cache@v4
        with:
          path: ${{ env.SEESAW_CACHE }}
          key: tools-${{ runner.os }}-${{ hashFiles('Cargo.toml', 'Cargo.lock') }}
          restore-keys: tools-${{ runner.os }}-

      # Chrome and the driver of its version. The Chromium of the runner's image is of another one.
      - name: Name the browser and its driver
        run: |
          echo "CHROME=$(command -v google-chrome)" >> "$GITHUB_ENV"
          echo "CHROMEDRIVER=$CHROMEWEBDRIVER/chromedriver" >> "$GITHUB_ENV"

      # As root, xtask installs what the tests need. The runner is another user.
      - run: >
          sudo apt-get update &&
          sudo apt-get install --yes valgrind musl-tools nftables coturn nats-server nginx-light pebble webkit2gtk-driver xvfb

      - run: .ci/run --all

      # What the browsers showed when an end-to-end test failed.
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: e2e-artifacts
          path: e2e/artifacts
          if-no-files-found: ignore
