#!/usr/bin/env bash
# `released.sh COMMIT [PATCH]` prints the path of that commit's program, for checks that measure no speed.
# It reuses a server build if the cache has one. Otherwise it builds the commit once, without optimisation.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
name=$1
[ $# = 1 ] || name=patched-$({ git rev-parse "$1" && cat "$2"; } | git hash-object --stdin)
program=$CARECORD_CACHE/$name/dist/carecord
[ -x "$program" ] || program=$CARECORD_CACHE/$name/debug/carecord
# Checks run side by side, and all releases build into one directory.
[ -x "$program" ] || { exec 9>"$CARECORD_CACHE/released.lock" && flock 9; }
if [ ! -x "$program" ]; then
  echo "building carecord $1 (minutes, once) ..." >&2
  sources=$(mktemp -d)
  trap 'rm -r "$sources"' EXIT
  # The releases share their dependencies' builds. New file times make cargo rebuild the workspace's own crates.
  git archive "$1" | tar --extract --touch --directory "$sources"
  [ $# = 1 ] || git -C "$sources" apply "$PWD/$2"
  target=$CARECORD_CACHE/released-target
  (cd "$sources" && scripts/setup.sh >&2 && CARGO_INCREMENTAL=0 cargo build --quiet --locked -p carecord --bin carecord --target-dir "$target" \
    --config 'profile.dev.debug=false' --config 'profile.dev.package."*".opt-level=0' --config 'profile.dev.package."*".debug-assertions=false')
  install -D "$target/debug/carecord" "$program"
fi
echo "$program"
