#!/usr/bin/env bash
# Builds the manual as a static site that needs no server and no network, and prints the path of its first page.
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh test
. scripts/env.sh
with_node
scripts/javascript.sh install docs/site
prefix=$CARECORD_CACHE/mdbook
if [ ! -x "$prefix/bin/mdbook" ] && ! conda_install "$prefix" mdbook=0.5 2>/dev/null; then
  echo "building mdBook (a few minutes, once) ..." >&2
  command cargo install --quiet --locked --root "$prefix" --target-dir "$prefix/target" mdbook --version '^0.5'
fi

project=$(mktemp -d)
trap 'rm -r "$project"' EXIT
site=$CARECORD_CACHE/site
node docs/site/assemble.js "$project"
MDBOOK_LOG=warn "$prefix/bin/mdbook" build --dest-dir "$site" "$project"
# mdBook's own first page is a copy of the table of contents, whose links do not work from this directory.
echo '<!doctype html><title>The Carecord manual</title><meta http-equiv="refresh" content="0; url=docs/README.html">' >"$site/index.html"
node docs/site/verify.js "$site"
echo "$site/index.html"
