#!/usr/bin/env bash
# Builds `carecord` as it is meant for servers and puts it into $CARECORD_CACHE/dist.
# The compiler looks across crates and learns from a recorded run which code is busy (decision 22); without a record for this
# kind of machine, or with another compiler than the one that made it, the program is the same and slower.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
scripts/rocksdb.sh servers
for_servers
host=$(rustc -vV | sed -n 's/^host: //p')
record=network/profile/$host.gz
if [ -f "$record" ]; then
  # Named by its content: a new record must make the compiler work again.
  profile=$CARECORD_CACHE/profile-$(sha256sum "$record" | cut -c 1-16)
  [ -f "$profile" ] || { gzip -dc "$record" > "$profile.part" && mv "$profile.part" "$profile"; }
  export RUSTFLAGS="${RUSTFLAGS:-} -Cprofile-use=$profile -Cllvm-args=-no-pgo-warn-mismatch $(inlining 50 100)"
  # A few loops have most of the counts. With the default of 99 %, code that runs once per transaction would not be hot.
  RUSTFLAGS+=" -Cllvm-args=-profile-summary-cutoff-hot=999000"
fi
# The table of relocations is read at every start and then stays in memory. glibc 2.36 and later accept a much smaller format.
linking=()
if grep -qs GLIBC_ABI_DT_RELR "$(cc -print-file-name=libc.so.6)"; then linking=("-Clink-arg=-Wl,-z,pack-relative-relocs"); fi
CARECORD_REVISION=$(revision) build_for_servers "$host" 3 "${linking[@]}"
mkdir -p "$CARECORD_CACHE/dist"
ln -f "$CARGO_TARGET_DIR/$host/dist/carecord" "$CARECORD_CACHE/dist/carecord"
scripts/profile-fits.sh "$CARECORD_CACHE/dist/carecord" >&2 || echo "warning: the program is slower than it could be" >&2
