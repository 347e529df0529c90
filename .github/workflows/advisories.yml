# Checks the locked crates against RustSec's advisories, which appear even while nobody pushes a commit.
name: Advisories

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
