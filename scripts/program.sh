#!/usr/bin/env bash
# Builds the program for `make demo` and `make portal`, behind one line of progress. The tools' output is shown only if they fail.
set -euo pipefail
cd "$(dirname "$0")/.."
# This may ask for a password, and prints nothing if nothing is missing.
scripts/setup.sh
. scripts/env.sh
mkdir -p "$CARECORD_CACHE/bin"
log=$(mktemp)
ticker=
trap 'rm -f "$log"; [ -z "$ticker" ] || kill "$ticker"' EXIT

build_program() {
  scripts/rocksdb.sh || return
  # The script above decides how RocksDB is linked.
  . scripts/env.sh
  build --bin carecord
}

show_progress() {
  while sleep 1; do
    printf '\r%s %d:%02d, %d crates\033[K' "$1" $((SECONDS / 60)) $((SECONDS % 60)) "$(grep -c Compiling "$log")"
  done
}

label="Building carecord (about 10 minutes the first time)"
if [ -t 2 ]; then
  show_progress "$label" >&2 &
  ticker=$!
else
  echo "$label" >&2
fi
status=0
build_program >"$log" 2>&1 || status=$?
if [ -n "$ticker" ]; then
  kill "$ticker"
  ticker=
  printf '\r\033[K' >&2
fi
if [ "$status" -ne 0 ]; then
  cat "$log" >&2
  exit "$status"
fi
ln -f "$CARGO_TARGET_DIR/debug/carecord" "$CARECORD_CACHE/bin/carecord"
