#!/usr/bin/env bash
# archive.sh PROGRAM OUT.tar.gz: an archive of a server build of carecord, with its licence and manual, in the directory `carecord`.
set -euo pipefail
umask 022
program=$(realpath "$1")
out=$(realpath "$2")
cd "$(dirname "$0")/.."
if ldd "$program" | grep -q librocksdb; then
  echo "carecord: $1 loads RocksDB from this machine's cache; build it with make release" >&2
  exit 1
fi
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT

install -D --strip "$program" "$root/carecord/carecord"
cp -r README.md CHANGELOG.md LICENSE docs "$root/carecord"
tar -C "$root" --sort=name --numeric-owner --owner=0 --group=0 --mtime="@$(git log -1 --format=%ct)" -c carecord | gzip -9n >"$out"
echo "$out"
