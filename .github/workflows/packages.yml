# Builds the Debian packages for a tag, and puts them with their checksums into a draft release. A maintainer publishes the draft.
name: Packages

on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # What is built on Debian 12 runs on the later ones. No cache is restored, so a release is built from its sources alone.
    container: rust:1.100-bookworm
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: apt-get update && apt-get install --yes --no-install-recommends dpkg-dev fonts-noto-core
      - run: deploy/package --cards --tag "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: target/packages
          if-no-files-found: error
          compression-level: 0

  # A job of its own, so that no dependency's build script runs beside a token that can write.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - run: sha256sum --check SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Pariksha ${GITHUB_REF_NAME#v}" --notes "" ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
