#!/usr/bin/env bash
# Builds RocksDB once, as a static library in the cache, so that no profile and no clone compiles it again (decision 4).
# Without this script cargo still works, only slower. `rocksdb.sh servers` builds a second one, which takes longer and runs faster.
set -euo pipefail
. "$(dirname "$0")/env.sh"
lib=$ROCKSDB_LIB_DIR level=1
version=${lib##*/rocksdb-} # of librocksdb-sys; must equal Cargo.lock
[ "${1:-}" != servers ] || lib=$ROCKSDB_FOR_SERVERS level=3
[ -f "$lib/librocksdb.a" ] && exit 0
# Most of a file's time goes into headers that its neighbours have too; more files at once take more memory.
files_at_once=24

work=$CARECORD_CACHE/rocksdb-build
mkdir -p "$work/src" "$lib"
cd "$work"
echo > src/lib.rs
cat > Cargo.toml <<TOML
[package]
name = "rocksdb-build"
version = "0.0.0"
edition = "2024"
[workspace]
exclude = ["crates"]
[profile.release]
opt-level = $level
[dependencies.librocksdb-sys]
version = "=${version%+*}"
default-features = false
features = ["lz4", "bindgen-runtime"]
TOML

# A copy of the crate, whose list of sources names files that each include many.
rm -rf crates
cargo vendor --quiet --respect-source-config crates >/dev/null
echo 'path = "crates/librocksdb-sys"' >> Cargo.toml
(
  cd crates/librocksdb-sys/rocksdb
  sed -e '/build_version/d' -e '/^$/d' -e 's/.*/#include "&"/' ../rocksdb_lib_sources.txt |
    split --lines=$files_at_once --additional-suffix=.cc - joined_
  printf '%s\n' joined_*.cc > ../rocksdb_lib_sources.txt
)

echo "building RocksDB $version once (3 to 6 minutes on 2 cores) ..." >&2
env -u ROCKSDB_LIB_DIR -u ROCKSDB_STATIC CARGO_TARGET_DIR="$work/target" CXXFLAGS="${CXXFLAGS:-} -w" cargo build --quiet --release
find target/release/build -name librocksdb.a -exec cp {} "$lib/librocksdb.a.part" \;
mv "$lib/librocksdb.a.part" "$lib/librocksdb.a"
rm -rf "$work"
