#!/usr/bin/env bash
# Builds the program and runs the acceptance checks that GROUP and ONLY select.
# BUILD=release tests the optimised program, which every speed figure needs. BUILD=debug tests the program of `make test`.
# BUILD=demo tests the program of `make demo`, which is fast enough for the time limits of the group `portal`.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
with_node

case ${GROUP:-} in
  access | claims | manual) default_build=debug ;; # These groups measure no absolute speed.
  chart) [[ ,${ONLY:-chart-growth}, = *,chart-growth,* ]] && default_build=release || default_build=debug ;; # Only this check does.
  *) default_build=release ;;
esac
case ${BUILD:-$default_build} in
  debug)
    echo "building carecord as for 'make test' ..." >&2
    build_debug_programs
    # Python's native library and the Rust example, for the checks of the insurer SDK.
    cargo build --workspace --locked --lib --example day
    programs=$CARGO_TARGET_DIR/debug
    export CARECORD_DEBUG_BUILD=$programs
    ;;
  demo)
    echo "building carecord as for 'make demo' ..." >&2
    build_debug_programs
    cargo build --profile demo --locked -p carecord
    programs=$CARGO_TARGET_DIR/demo
    ln -f "$CARGO_TARGET_DIR"/debug/carecord-acceptance "$programs/carecord-checks"
    ln -f "$CARGO_TARGET_DIR"/debug/carecord-chaincode-template "$programs"
    runner=carecord-checks
    ;;
  release)
    echo "building the optimised carecord (half an hour the first time; BUILD=debug is enough for checks that measure no speed) ..." >&2
    scripts/release.sh
    cargo build --profile demo --locked -p carecord-acceptance -p carecord-pack -p carecord-chaincode-template
    programs=$CARECORD_CACHE/dist
    ln -f "$CARGO_TARGET_DIR"/demo/carecord-{acceptance,pack,chaincode-template} "$programs"
    ;;
  *)
    echo "carecord: BUILD is '$BUILD'; it must be debug, demo or release" >&2
    exit 2
    ;;
esac
CARECORD_STATUS=${CARECORD_STATUS-docs/status.md} exec "$programs/${runner:-carecord-acceptance}"
