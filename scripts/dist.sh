#!/usr/bin/env bash
# dist.sh PROGRAM DIRECTORY: every file of a release and their checksums, from a server build with carecord-pack beside it.
set -euo pipefail
program=$(realpath "$1")
out=$(realpath "$2")
cd "$(dirname "$0")/.."
read -r _ version _ < <("$program" --version)
machine=$(uname -m)
# The directory appears only when it is complete, and keeps no file of an earlier version.
work=$out.part
rm -rf "$work"
mkdir -p "$work"
{
  scripts/archive.sh "$program" "$work/carecord-$version-linux-$machine.tar.gz"
  scripts/deb.sh "$program" "$work/carecord_${version}_$(dpkg --print-architecture).deb"
  scripts/image.sh "$program" "$work/carecord-$version-linux-$machine.oci.tar"
  scripts/javascript.sh pack "$work"
  scripts/python.sh wheel "$work"
} >/dev/null
checksums=$(cd "$work" && sha256sum -- *)
echo "$checksums" >"$work/SHA256SUMS"
rm -rf "$out"
mv "$work" "$out"
echo "$out"
