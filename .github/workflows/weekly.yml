# Looks for what breaks even while nobody pushes a commit: RustSec's advisories about the locked crates, and new versions
# of Rust and of the browsers.
name: Weekly

on:
  schedule:
    # On Mondays, and not on the hour, when GitHub may drop scheduled runs.
    - cron: "23 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always

jobs:
  advisories:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6

      - run: rustup update stable --no-self-update

      # With `--strict`, the run also fails if the advisories can't be downloaded.
      - run: cargo xtask test dependencies --strict

  # As a newcomer runs the commands: with the newest Rust, and without a cache, so that the tools are installed too.
  newest:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6

      - run: rustup update stable --no-self-update

      # xtask unpacks the servers that tests run, but only root can update apt's index.
      - run: sudo apt-get update

      - name: Run the tests in Chrome, which matches the runner's driver
        run: CHROME=$(command -v google-chrome) CHROMEDRIVER="$CHROMEWEBDRIVER/chromedriver" cargo xtask test

      - if: ${{ !cancelled() }}
        run: cargo xtask trunk build --release

      # The optimised app that `cargo install` puts into the server.
      - if: ${{ !cancelled() }}
        run: cargo xtask app

      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: e2e-artifacts
          path: testing/e2e/artifacts
          if-no-files-found: ignore
