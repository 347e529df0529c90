# On Linux, the test command with its slow checks. On macOS and Windows, the game's build and the native tests.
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

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      # Where xtask caches the build tools that it obtains.
      SEESAW_CACHE: /home/runner/.cache/seesaw
    steps:
      - uses: actions/checkout@v6
        with:
          # The tests build the last release from its commit.
          fetch-depth: 0

      # The newest stable release could have other lints, counts of instructions and a new rustdoc format.
      - name: Install the Rust version of the committed counts
        run: |
          version=$(jq --raw-output .rustc xtask/counts.json)
          rustup toolchain install "$version" --profile minimal --component clippy,rustfmt
          echo "RUSTUP_TOOLCHAIN=$version" >> "$GITHUB_ENV"

      - name: Cache the sources of dependencies
        uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            ~/.cargo/git/db
          key: cargo-${{ runner.os }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: cargo-${{ runner.os }}-

      # The versions of the tools are in these files. An entry that is restored under an older
      # key still helps: tools of other versions in it are ignored.
      - name: Cache the build tools
        uses: actions/cache@v5
        with:
          path: ${{ env.SEESAW_CACHE }}
          key: tools-${{ runner.os }}-${{ hashFiles('Cargo.toml', 'Cargo.lock', 'xtask/npm/*/package-lock.json') }}
          restore-keys: tools-${{ runner.os }}-

      # Chrome and a matching driver. The Chromium in the runner's image has a different version.
      - name: Name the browser and its driver
        run: |
          echo "CHROME=$(command -v google-chrome)" >> "$GITHUB_ENV"
          echo "CHROMEDRIVER=$CHROMEWEBDRIVER/chromedriver" >> "$GITHUB_ENV"

      # xtask installs these only as root on Debian. It unpacks the servers that tests run by itself.
      - run: >
          sudo apt-get update &&
          sudo apt-get install --yes valgrind musl-tools gcc-mingw-w64-x86-64-win32 webkit2gtk-driver xvfb

      - name: Build a NATS that is new enough for the test of a cluster's faults
        run: |
          go install github.com/nats-io/nats-server/v2@v2.10.27
          sudo install "$(go env GOPATH)/bin/nats-server" /usr/local/bin/nats-server-newer

      - name: Allow the namespaces in which tests build their networks
        run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0

      - run: .ci/run --all --strict

      # What the browsers showed when an end-to-end test failed.
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: e2e-artifacts
          path: testing/e2e/artifacts
          if-no-files-found: ignore

  # With the newest Rust and the system's own settings of git, as a newcomer has them.
  native:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-26, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6

      - run: rustup update stable --no-self-update

      - name: Add the loopback addresses from which tests connect
        if: runner.os == 'macOS'
        run: for host in {2..9}; do sudo ifconfig lo0 alias "127.0.0.$host"; done

      - run: cargo xtask app --plain

      - run: cargo xtask test --all text unit
