# Publishes the static game to GitHub Pages. docs/OPERATING.md has the steps, with values to paste.
#
# Two optional repository variables name the servers:
#   SEESAW_SIGNALLING  a PeerServer's WebSocket with its key, such as wss://peers.example/peerjs?key=peerjs
#   SEESAW_STUN        STUN servers, separated by spaces or commas, such as stun:stun.example:3478
# Without SEESAW_SIGNALLING, the page offers each player the public servers. With the value `none`, it offers only the
# games on one device.
name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# One deployment at a time, and a running one is finished.
concurrency:
  group: pages
  cancel-in-progress: false

env:
  CARGO_TERM_COLOR: always

jobs:
  build:
    # A push does not fail in a repository or fork that has not switched Pages on.
    if: github.event_name == 'workflow_dispatch' || github.event.repository.has_pages
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6

      - run: rustup update stable --no-self-update

      - name: Build the site
        env:
          SIGNALLING: ${{ vars.SEESAW_SIGNALLING }}
          STUN: ${{ vars.SEESAW_STUN }}
        shell: bash
        run: |
          case "${SIGNALLING,,}" in
            "") options=() ;;
            none) options=(--no-signalling) ;;
            *) options=(--signalling "$SIGNALLING") ;;
          esac
          for url in ${STUN//,/ }; do options+=(--stun "$url"); done
          cargo xtask zip "${options[@]}"
          unzip -q target/seesaw.zip -d target/site

      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/site

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
