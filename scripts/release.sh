#!/usr/bin/env bash
# Builds `carecord` as it is meant for servers and puts it into $CARECORD_CACHE/dist.
# The compiler looks across crates and learns from a recorded run which code is busy (decision 22); without a record for this
# kind of machine, or with another compiler than the one that made it, the program is the same and slower.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
scripts/rocksdb.sh servers
ROCKSDB_LIB_DIR=$ROCKSDB_FOR_SERVERS
host=$(rustc -vV | sed -n 's/^host: //p')
record=network/profile/$host.gz
if [ -f "$record" ]; then
  record_is_for | cmp -s - "${record%.gz}.txt" ||
    echo "warning: the recorded run is of another compiler or of other dependencies, and may be useless:" \
      "scripts/profile.sh makes a new one" >&2
  # Named by its content: a new record must make the compiler work again.
  profile=$CARECORD_CACHE/profile-$(sha256sum "$record" | cut -c 1-16)
  [ -f "$profile" ] || { gzip -dc "$record" > "$profile.part" && mv "$profile.part" "$profile"; }
  export RUSTFLAGS="${RUSTFLAGS:-} -Cprofile-use=$profile -Cllvm-args=-no-pgo-warn-mismatch"
fi
CARECORD_REVISION=$(revision) cargo build --profile dist --locked --target "$host" -p carecord
mkdir -p "$CARECORD_CACHE/dist"
ln -f "$CARGO_TARGET_DIR/$host/dist/carecord" "$CARECORD_CACHE/dist/carecord"

# The compiler does not say whether the record knew the functions by their names; those that it inlined are in no program.
[ -f "$record" ] || exit 0
ours() { { grep -aoE '_ZN[0-9]+carecord[A-Za-z0-9_$.]+17h[0-9a-f]{16}E' || true; } | sort -u; }
export LC_ALL=C
recorded=$(ours < "$profile" | wc -l)
found=$(comm -12 <(ours < "$profile") <(nm "$CARECORD_CACHE/dist/carecord" | ours) | wc -l)
echo "the program has $found of the $recorded functions of ours that were recorded" >&2
[ $((2 * found)) -gt "$recorded" ] || echo "warning: the record does not fit: scripts/profile.sh makes a new one" >&2
