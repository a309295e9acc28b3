#!/usr/bin/env bash
# deb.sh PROGRAM OUT.deb: the Debian package of a carecord that is built, with carecord-pack beside it.
# What else it holds lies in network/pack/debian.
set -euo pipefail
umask 022
program=$(realpath "$1") out=$(realpath "$2")
cd "$(dirname "$0")/.."
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT

cp -r network/pack/debian/. "$root"
install -D --strip "$program" "$root/usr/bin/carecord"
"$program-pack" "$root/usr/share"
gzip -9n "$root"/usr/share/man/man1/*
cp -r docs/. "$root/usr/share/doc/carecord"

# Debian sorts 0.5.0~dev before 0.5.0, but 0.5.0-dev after it. The commit's time orders packages of one version.
read -r _ version _ < <("$program" --version)
version=${version//-/\~}
version+=+$(TZ=UTC git log -1 --date=format-local:%Y%m%d.%H%M%S --format=%cd)
maintainer="${DEBFULLNAME:-The Carecord project} <${DEBEMAIL:-$(git log -1 --format=%ae)}>"
printf 'carecord (%s) unstable; urgency=medium\n\n  * See NEWS.gz for the changes.\n\n -- %s  %s\n' \
  "$version" "$maintainer" "$(git log -1 --format=%cD)" | gzip -9n > "$root/usr/share/doc/carecord/changelog.gz"
gzip -9n < CHANGELOG.md > "$root/usr/share/doc/carecord/NEWS.gz"
(cd "$root" && find usr -type f -exec md5sum {} + | sort -k 2 > DEBIAN/md5sums)
chmod -R u=rwX,go=rX "$root"
glibc=$(objdump -p "$program" | sed s/GLIBC_ABI_DT_RELR/GLIBC_2.36/ | grep -oP 'GLIBC_\K[0-9.]+' | sort -V | tail -n 1)
sed -i -e "s/@VERSION@/$version/; s/@ARCHITECTURE@/$(dpkg --print-architecture)/" \
  -e "s|@MAINTAINER@|${maintainer//&/\\&}|; s/@GLIBC@/$glibc/; s/@KIB@/$(du -sk "$root" | cut -f 1)/" "$root/DEBIAN/control"
dpkg-deb --root-owner-group -Zgzip --build "$root" "$out" >/dev/null
echo "$out"
