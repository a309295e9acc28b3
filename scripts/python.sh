#!/usr/bin/env bash
# The Python of sdk/python: `lint` (format, linter, types), `test FILE` (needs CARECORD_BIN), `run SCRIPT ARGUMENT...`, `wheel FOLDER`.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
tools=$(python_with python sdk/python/requirements.txt)
export PYTHONPYCACHEPREFIX=$CARECORD_CACHE/pycache

# Runs Python with the package of this checkout. `make test` builds its native library.
with_package() {
  package=$(mktemp -d)
  trap 'rm -r "$package"' EXIT
  cp -r sdk/python/carecord "$package"
  ln -s "$CARGO_TARGET_DIR/debug/libcarecord_native.so" "$package/carecord/_native.abi3.so"
  PYTHONPATH=$package "$tools/python" "$@"
}

case $1 in
  lint)
    "$tools/ruff" format --no-cache --check sdk
    "$tools/ruff" check --no-cache sdk
    "$tools/mypy" --strict --cache-dir "$CARECORD_CACHE/mypy" sdk/python/carecord sdk/python/examples sdk/python/scripts
    # This program imports code that its user generates.
    "$tools/mypy" --strict --ignore-missing-imports --cache-dir "$CARECORD_CACHE/mypy" sdk/insurer-api/examples
    ;;
  test) with_package -m unittest discover --start-directory sdk/python/tests --pattern "${2##*/}" ;;
  run) with_package "${@:2}" ;;
  wheel) env -u AWS_LC_SYS_NO_JITTER_ENTROPY -u HOST_CFLAGS -u PYO3_NO_PYTHON "$tools/maturin" build --profile demo --auditwheel skip --manifest-path sdk/python/Cargo.toml --out "$2" ;;
esac
