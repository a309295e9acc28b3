#!/usr/bin/env bash
# Runs every test, and counts the checks that were left out for want of test data or tools.
set -euo pipefail
. "$(dirname "$0")/env.sh"
CARECORD_LEFT_OUT=$(mktemp)
export CARECORD_LEFT_OUT
trap 'rm -f "$CARECORD_LEFT_OUT"' EXIT
status=0
with_node
if [ ! -d "${CARECORD_TESTDATA:-../shared/data}" ]; then
  [ -z "${CARECORD_TESTDATA:-}" ] || echo "carecord: $CARECORD_TESTDATA does not exist; using the test data that can be fetched" >&2
  export CARECORD_TESTDATA=$CARECORD_CACHE/test-data
  # A set that cannot be fetched is reported, and its tests are counted as skipped below.
  scripts/test-data.sh "$CARECORD_TESTDATA" || true
fi
# A program of tests that hangs is ended, and the others still run.
limit='target."cfg(all())".runner = "timeout --verbose 20m"'
cargo test --config "$limit" --workspace --locked --no-fail-fast --quiet || status=$?
# With the binary that the tests were built with: built alone it has other features, and all below it is compiled again.
export CARECORD_BIN=${CARECORD_BIN:-$CARGO_TARGET_DIR/debug/carecord}
scripts/compat.sh || status=$?
scripts/javascript.sh test || status=$?
scripts/python.sh test || status=$?
# The consent decision against a judge that others wrote; a workspace of its own, for the judge's sake.
cargo test --locked --quiet --manifest-path tests/compat/faults/Cargo.toml --test cedar || status=$?
echo "checks left out: $(sort -u "$CARECORD_LEFT_OUT" | wc -l)"
sort -u "$CARECORD_LEFT_OUT"
[ ! -s "$CARECORD_LEFT_OUT" ] || echo "docs/internals/test-data.md says how to get the missing test data"
exit "$status"
