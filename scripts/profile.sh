#!/usr/bin/env bash
# Records which code is busy, for scripts/release.sh: to be run before a release, on a quiet machine (three quarters of an hour).
# Needs the Rust component llvm-tools. Writes network/profile/<machine>.gz, and what it is for.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
scripts/rocksdb.sh servers
for_servers
host=$(rustc -vV | sed -n 's/^host: //p')
merge=$(rustc --print sysroot)/lib/rustlib/$host/bin/llvm-profdata
[ -x "$merge" ] || rustup component add llvm-tools
work=$CARECORD_CACHE/profiling
rm -rf "$work/counts" "$work/network"
CARGO_TARGET_DIR=$work/target \
  RUSTFLAGS="-Cprofile-generate=$work/counts -Cllvm-args=-no-pgo-warn-mismatch" \
  cargo build --profile dist --locked --target "$host" -p carecord --features jemalloc,s3
carecord=$work/target/$host/dist/carecord

# What networks do all day. The counts of a process are written when it ends.
"$carecord" demo
"$carecord" network up --topology network/topologies/bench.toml --dir "$work/network" --detach
"$carecord" bench health --dir "$work/network" --in-flight 128 --seconds 30
"$carecord" bench submit --dir "$work/network" --in-flight 128 --seconds 10
"$carecord" bench submit --dir "$work/network" --in-flight 1 --seconds 10
"$carecord" bench evaluate --dir "$work/network" --in-flight 128 --seconds 5
"$carecord" network down --dir "$work/network"
"$merge" merge --sparse --output "$work/profile" "$work/counts"
gzip -9nc "$work/profile" > "network/profile/$host.gz"
record_is_for > "network/profile/$host.txt"
rm -rf "$work"
