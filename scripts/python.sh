#!/usr/bin/env bash
# The Python of sdk/python: `lint` (format, linter, types), `test` (needs CARECORD_BIN), `run SCRIPT ARGUMENT...`, `wheel FOLDER`.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
tools=$(python_with python sdk/python/requirements.txt)
export PYTHONDONTWRITEBYTECODE=1

# With the features that the tests were built with, so that nothing is compiled again.
build_native() { cargo build --quiet --workspace --locked --lib --tests; }

# Runs Python with the package of this checkout. CARECORD_DEBUG_BUILD names a directory that has its native library already.
with_package() {
  package=$(mktemp -d)
  trap 'rm -r "$package"' EXIT
  cp -r sdk/python/carecord "$package"
  ln -s "${CARECORD_DEBUG_BUILD:-$CARGO_TARGET_DIR/debug}/libcarecord_native.so" "$package/carecord/_native.abi3.so"
  PYTHONPATH=$package "$tools/python" "$@"
}

case $1 in
  lint)
    "$tools/ruff" format --no-cache --check sdk
    "$tools/ruff" check --no-cache sdk
    "$tools/mypy" --strict --cache-dir "$CARECORD_CACHE/mypy" sdk/python/carecord sdk/python/examples sdk/python/scripts
    ;;
  test)
    build_native
    with_package -m unittest discover --start-directory sdk/python/tests
    ;;
  run)
    [ -n "${CARECORD_DEBUG_BUILD:-}" ] || build_native
    with_package "${@:2}"
    ;;
  wheel) "$tools/maturin" build --profile demo --auditwheel skip --manifest-path sdk/python/Cargo.toml --out "$2" ;;
esac
