#!/usr/bin/env bash
# The Python of sdk/python: `lint` (format, linter, types), `test` (needs CARECORD_BIN), `wheel FOLDER`.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
tools=$(python_with python sdk/python/requirements.txt)
export PYTHONDONTWRITEBYTECODE=1
case $1 in
  lint)
    "$tools/ruff" format --no-cache --check sdk
    "$tools/ruff" check --no-cache sdk
    "$tools/mypy" --strict --cache-dir "$CARECORD_CACHE/mypy" sdk/python/carecord sdk/python/examples sdk/python/scripts
    ;;
  test)
    # With the features that the tests were built with, so that nothing is compiled again.
    cargo build --quiet --workspace --locked --lib --tests
    package=$(mktemp -d)
    trap 'rm -r "$package"' EXIT
    cp -r sdk/python/carecord "$package"
    ln -s "$CARGO_TARGET_DIR/debug/libcarecord_native.so" "$package/carecord/_native.abi3.so"
    PYTHONPATH=$package "$tools/python" -m unittest discover --start-directory sdk/python/tests
    ;;
  wheel) "$tools/maturin" build --profile demo --auditwheel skip --manifest-path sdk/python/Cargo.toml --out "$2" ;;
esac
