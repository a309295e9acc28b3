#!/usr/bin/env bash
# The JavaScript of sdk and portal: `lint` (format, linter, types), `install DIRECTORY...`, `check ROOM NAME` (needs CARECORD_BIN and Chromium), `pack FOLDER`,
# `compat RELEASED_PACKAGE`.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
with_node
tools=sdk/javascript/node_modules/.bin
install() { [ "$1/node_modules" -nt "$1/package-lock.json" ] || npm ci --prefix "$1" --silent --prefer-offline --no-audit --no-fund --ignore-scripts --legacy-peer-deps; }

install sdk/javascript
case $1 in
  lint)
    $tools/biome ci --error-on-warnings
    $tools/tsc --project sdk/javascript
    $tools/tsc --project portal
    install docs/site
    $tools/tsc --project docs/site
    ;;
  install) for directory in "${@:2}"; do install "$directory"; done ;;
  check)
    install portal
    [ ! -f "$2/package.json" ] || install "$2"
    node "$2/checks/$3.js"
    ;;
  compat) node sdk/javascript/scripts/compat.js "$2" sdk/javascript ;;
  pack) cd sdk/javascript && npm pack --silent --pack-destination "$2" ;;
esac
