#!/usr/bin/env bash
# Puts RocksDB into the cache once, so that no profile and no clone compiles it again (decision 4). It takes conda-forge's build
# of the same version if a conda client is installed, and compiles it otherwise. CARECORD_ROCKSDB=source always compiles it.
# `rocksdb.sh servers` compiles a second, static library, which takes longer to build and runs faster.
set -euo pipefail
# shellcheck source=scripts/env.sh
. "$(dirname "$0")/env.sh"
lib=$ROCKSDB_LIB_DIR level=0
version=${lib##*/rocksdb-} # of librocksdb-sys; must equal Cargo.lock
[ "${1:-}" != servers ] || lib=$ROCKSDB_FOR_SERVERS level=3
if [ -f "$lib/librocksdb.a" ] || [ -f "$lib/librocksdb.so" ]; then exit 0; fi

# The library's soname becomes its full path. Programs then find it without linker flags or LD_LIBRARY_PATH.
# It is put in place only after a test program has linked and run with it.
from_conda() {
  local prefix=$lib/conda shared=$lib/conda/lib/librocksdb-carecord.so
  rm -rf "$prefix" &&
    conda_install "$prefix" "rocksdb=${version#*+}=*_default" patchelf &&
    "$prefix/bin/patchelf" --set-soname "$shared" --output "$shared" "$prefix/lib/librocksdb.so" &&
    cc -o "$prefix/probe" -x c - -x none "$shared" <<<'void *rocksdb_options_create(void); int main(void) { return !rocksdb_options_create(); }' &&
    "$prefix/probe" &&
    ln -sf "$shared" "$lib/librocksdb.so"
}
mkdir -p "$lib"
if [ "${1:-}" != servers ] && [ "${CARECORD_ROCKSDB:-}" != source ]; then
  if from_conda &>"$lib/conda.log"; then
    echo "using RocksDB ${version#*+} from conda-forge" >&2
    exit 0
  fi
  rm -rf "$lib/conda"
fi

# Most of a file's time goes into headers that its neighbours have too; more files at once take more memory.
files_at_once=24

work=$CARECORD_CACHE/rocksdb-build
mkdir -p "$work/src"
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
find target/release/build \( -name librocksdb.a -o -name liblz4.a \) -exec mv -t . {} +
library=librocksdb.a
if [ "${1:-}" != servers ]; then
  # Unoptimised code is large, so the tests' programs share one copy that exports only the C interface.
  library=librocksdb.so
  echo '{ global: rocksdb_*; local: *; };' > exports
  c++ -shared -s -o $library -Xlinker -soname="$lib/$library" -Wl,--version-script=exports,--gc-sections,--no-undefined \
    -Wl,--whole-archive librocksdb.a -Wl,--no-whole-archive liblz4.a
fi
mv $library "$lib/$library"
rm -rf "$work"
