# For a tag such as v0.2.0: publishes a release with the packages of `cargo xtask dist` for each system, and the
# container image in the repository's GitHub Container Registry. The release stays a draft, and the image gets neither
# its version's tag nor `latest`, until everything has been built and uploaded.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always

defaults:
  run:
    shell: bash

jobs:
  packages:
    strategy:
      fail-fast: false
      matrix:
        # macOS 26 is the last version for Intel processors, so that runner will have no successor.
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-26, macos-26-intel, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6

      - run: rustup update stable --no-self-update

      - name: The tag names the version of the workspace
        run: '[[ "$(cargo pkgid --package server)" == *[#@]"${GITHUB_REF_NAME#v}" ]]'

      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes musl-tools

      # The cryptography of seesaw-bot has parts in assembly language.
      - if: runner.os == 'Windows'
        run: echo "AWS_LC_SYS_PREBUILT_NASM=1" >> "$GITHUB_ENV"

      - run: cargo xtask dist

      - name: Two browsers play a round on each way to install the game
        if: matrix.runner == 'ubuntu-24.04'
        run: |
          sudo apt-get install --yes pebble
          CHROME=$(command -v google-chrome) CHROMEDRIVER=$CHROMEWEBDRIVER/chromedriver cargo xtask installations

      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: target/packages
          if-no-files-found: error

  draft:
    needs: packages
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8

      - name: Upload the packages with one list of checksums
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cat ./*/SHA256SUMS > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes SHA256SUMS ./*/seesaw*

  publish:
    needs: draft
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6

      - uses: actions/download-artifact@v8
        with:
          pattern: ubuntu-*
          path: packages
          merge-multiple: true

      - name: Log in to the registry
        env:
          GH_TOKEN: ${{ github.token }}
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"

      # The Dockerfile runs no program, so an image for another processor needs no emulator.
      - name: Publish the image for amd64 and arm64
        run: |
          # An image's name must be in lower case.
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          version="${GITHUB_REF_NAME#v}"

          publish() {
            local architecture=$1
            local archive="seesaw-$version-$2"
            local tag="$image:$version-$architecture"
            tar --extract --file "packages/$archive.tar.gz" --directory deploy --strip-components 1 \
              "$archive/seesaw-server"
            docker buildx build --load --platform "linux/$architecture" --tag "$tag" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" deploy
            docker push "$tag"
          }
          publish amd64 x86_64-unknown-linux-musl
          publish arm64 aarch64-unknown-linux-musl

          tags=(--tag "$image:$version")
          # A pre-release, such as 0.2.0-rc.1, is not the latest version.
          if [[ $version != *-* ]]; then
            tags+=(--tag "$image:latest")
          fi
          docker buildx imagetools create "${tags[@]}" "$image:$version-amd64" "$image:$version-arm64"

      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if [[ $GITHUB_REF_NAME == *-* ]]; then
            gh release edit "$GITHUB_REF_NAME" --draft=false --prerelease
          else
            gh release edit "$GITHUB_REF_NAME" --draft=false --latest
          fi
