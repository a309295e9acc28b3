# Builds the files of a release for a tag such as v0.5.0, and publishes them on the repository's page of releases.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    # The program needs a C library at least as new as the build machine's, so it is built on the oldest Debian that is supported.
    container: rust:1.100-bookworm
    timeout-minutes: 300
    env:
      CARECORD_CACHE: /var/cache/carecord
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check that the tag names this version
        run: |
          git config --global --add safe.directory "$PWD"
          version=$(cargo pkgid carecord)
          test "v${version##*[#@]}" = "$GITHUB_REF_NAME"
      - run: make dist
      - name: Run the demo from the archive
        working-directory: /tmp
        run: |
          tar -xzf "$CARECORD_CACHE"/dist/release/carecord-*-linux-*.tar.gz
          carecord/carecord demo
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: /var/cache/carecord/dist/release
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --notes "CHANGELOG.md in the archive lists the changes."
        env:
          GH_TOKEN: ${{ github.token }}
