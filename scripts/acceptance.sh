#!/usr/bin/env bash
# Prepares and runs a tier of tests. docs/internals/testing.md describes TIER, ONLY, GROUP and the other variables.
set -euo pipefail
cd "$(dirname "$0")/.."
phase() { printf '[%s/4, after %d min %02d s] %s\n' "$1" $((SECONDS / 60)) $((SECONDS % 60)) "$2" >&2; }
refuse() { echo "carecord: $1" >&2 && exit 2; }
[[ ${TIER:-full} =~ ^(quick|full|measure)$ ]] || refuse "TIER is '$TIER'; it must be quick, full or measure"
# conda's compilers set BUILD to a target triple.
[[ ${BUILD:-} != *-*-* ]] || unset BUILD
[[ ${BUILD:-debug} =~ ^(debug|demo|release)$ ]] || refuse "BUILD is '$BUILD'; it must be debug, demo or release"

phase 1 "installing system packages and RocksDB"
if [ "${TIER:-}" = quick ]; then scripts/setup.sh test; else scripts/setup.sh acceptance; fi
scripts/rocksdb.sh
. scripts/env.sh

# Tests run side by side, so everything that several of them need is installed first.
phase 2 "fetching JavaScript and Python packages, and test data"
with_node
python_with python sdk/python/requirements.txt >/dev/null
scripts/javascript.sh install
[ "${TIER:-}" = quick ] || scripts/javascript.sh install portal sdk/systems tests/compat/node
data=${CARECORD_TESTDATA:-../shared/data}
if [ ! -d "$data" ]; then
  [ -z "${CARECORD_TESTDATA:-}" ] || echo "carecord: $data does not exist; using the test data that can be fetched" >&2
  data=$CARECORD_CACHE/test-data
  # The tests of a set that cannot be fetched are counted as left out.
  scripts/test-data.sh "$data" || true
fi
CARECORD_TESTDATA=$(realpath "$data")

phase 3 "compiling the program and the tests"
programs=$CARGO_TARGET_DIR/debug
messages=$(build --lib --bins --examples --tests --message-format json-render-diagnostics)
echo "$messages" >"$programs/tests.json"
[ "${LIST:-0}" = 0 ] || exec "$programs/carecord-acceptance" list
TIER=$("$programs/carecord-acceptance" tier)
[ "$TIER" != measure ] || BUILD=${BUILD:-release}
# In a whole run of the full tier, the faster program saves more time than its build takes.
[ "$TIER" != full ] || [ -n "${ONLY:-}${GROUP:-}${MINUTES:-}" ] || BUILD=${BUILD:-demo}
[ "${BUILD:-}" = release ] || export CARECORD_DEBUG_BUILD=$programs
case ${BUILD:-} in
  demo)
    echo "building the program with optimised nodes (15 to 25 minutes the first time) ..." >&2
    # The tier starts this program tens of thousands of times. At a fixed address, the loader has almost nothing to relocate.
    CARECORD_REVISION=$(revision) cargo rustc --profile demo --locked -p carecord --bin carecord -- -Crelocation-model=static
    programs=$CARECORD_CACHE/demo
    mkdir -p "$programs"
    ln -f "$CARGO_TARGET_DIR"/{demo/carecord,debug/carecord-{acceptance,pack,chaincode-template}} "$programs"
    ;;
  release)
    echo "building the optimised program (about 45 minutes on two cores the first time) ..." >&2
    scripts/release.sh
    cargo build --profile demo --locked -p carecord-acceptance -p carecord-pack -p carecord-chaincode-template
    programs=$CARECORD_CACHE/dist
    ln -f "$CARGO_TARGET_DIR"/demo/carecord-{acceptance,pack,chaincode-template} "$programs"
    ;;
esac

phase 4 "running the $TIER tier"
export TIER CARECORD_TESTDATA CARECORD_STATUS=${CARECORD_STATUS-docs/status.md}
exec "$programs/carecord-acceptance"
