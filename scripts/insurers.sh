#!/usr/bin/env bash
# `insurers.sh FOLDER` builds the three packages, and installs each with its example in FOLDER/LANGUAGE, where `./day` runs it.
# If CARECORD_DEBUG_BUILD names a debug build, Python and Rust use that and are not packaged.
set -euo pipefail
sources=$(cd "$(dirname "$0")/.." && pwd)
. "$sources/scripts/env.sh"
with_node
mkdir -p "$1"/{typescript,python,rust/src}
program() { printf '#!/bin/sh\nexec %s "$@"\n' "$*" > day && chmod +x day; }

cd "$1/typescript"
"$sources/scripts/javascript.sh" pack "$PWD"
echo '{"type": "module"}' > package.json
npm install --silent --prefer-offline --no-audit --no-fund ./carecord-*.tgz typescript@7.1.2 @types/node@26
cp "$sources/sdk/javascript/examples/day.ts" .
node_modules/.bin/tsc --strict --module nodenext --types node day.ts
program "$(command -v node)" "$PWD/day.js"

cd ../python
cp "$sources/sdk/python/examples/day.py" .
cp "$sources/sdk/client/examples/day.rs" ../rust/src/main.rs
if [ -n "${CARECORD_DEBUG_BUILD:-}" ]; then
  cp -r "$sources/sdk/python/carecord" .
  cp "$CARECORD_DEBUG_BUILD/libcarecord_native.so" carecord/_native.abi3.so
  program python3 "$PWD/day.py"
  cp "$CARECORD_DEBUG_BUILD/examples/day" ../rust
  exit
fi
"$sources/scripts/python.sh" wheel "$PWD"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check --no-index carecord-*.whl
program "$PWD/venv/bin/python" "$PWD/day.py"

cd ../rust
cat > Cargo.toml <<END
[package]
name = "day"
edition = "2024"

[dependencies]
carecord-client = { git = "file://$sources", rev = "$(git -C "$sources" rev-parse HEAD)" }
serde_json = "1"
tokio = { version = "1", features = ["macros", "rt"] }

[profile.dev]
debug = false
END
cp "$sources/Cargo.lock" .
cargo build --quiet --target-dir "$CARECORD_CACHE/outside-target"
cp "$CARECORD_CACHE/outside-target/debug/day" .
