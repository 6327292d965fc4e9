# Runs all checks and tests. docs/developing/testing.md says what they need.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      # A fixed Rust, because each new clippy has new warnings, and they are errors here.
      image: rust:1.100-bookworm
      # The tests run as root, make network namespaces and mount a FUSE disk. --init reaps the children of servers that they kill.
      options: --privileged --init --shm-size 2g
    env:
      PARIKSHA_CI_CACHE: /var/cache/pariksha-ci
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Debian 12's own Node.js is too old for the pages' checks.
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      # tests/run builds actionlint with it.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: rustup component add clippy rustfmt
      # The checkout belongs to the runner's user, and the checks list its files with git.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: |
            /var/cache/pariksha-ci
            /usr/local/cargo/registry
            /usr/local/cargo/bin/cargo-deny
            /usr/local/cargo/bin/cargo-nextest
          key: ci-${{ hashFiles('.github/workflows/ci.yml') }}-${{ hashFiles('Cargo.toml', 'Cargo.lock', 'coordinator/cards/Cargo.lock') }}
          restore-keys: ci-${{ hashFiles('.github/workflows/ci.yml') }}-
      # GitHub sets CI, and with it the tests would insist on ../shared, which no clone has.
      - run: env -u CI .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs
          path: |
            target/test-logs
            target/nextest/default/junit.xml
          if-no-files-found: ignore
          retention-days: 7
