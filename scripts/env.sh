# Sourced by the Makefile's recipes and by people: where builds go and where the prebuilt RocksDB lies.
# Always the same values: a changed ROCKSDB_LIB_DIR would make cargo build RocksDB again.
export CARECORD_CACHE=${CARECORD_CACHE:-$HOME/.cache/carecord}
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$CARECORD_CACHE/target}
export ROCKSDB_LIB_DIR=$CARECORD_CACHE/rocksdb-0.19.0+11.8.1
ROCKSDB_FOR_SERVERS=$ROCKSDB_LIB_DIR/servers
if [ -f "$ROCKSDB_LIB_DIR/librocksdb.so" ]; then unset ROCKSDB_STATIC; else export ROCKSDB_STATIC=1; fi
# AWS-LC then seeds its generator from the kernel instead of CPU jitter, which shortens the start of every process. Shipped builds unset this.
export AWS_LC_SYS_NO_JITTER_ENTROPY=1
# Forced inlining is half of the compile time of these two C libraries. Shipped builds unset this too.
export HOST_CFLAGS='-DZSTD_NO_INLINE -DLZ4_FORCE_INLINE=static'
# The Python library uses the stable ABI. Looking for an interpreter would compile it again after every change of PATH.
export PYO3_NO_PYTHON=1
export PATH=$PATH:$CARECORD_CACHE/prometheus/usr/bin
# For the builds outside the workspace, which network/bindgen does not reach.
BINDGEN_EXTRA_CLANG_ARGS=-I$(gcc -print-file-name=include)
export BINDGEN_EXTRA_CLANG_ARGS

# The settings of server builds, in place of those for the demo and the tests.
for_servers() {
  export ROCKSDB_LIB_DIR=$ROCKSDB_FOR_SERVERS ROCKSDB_STATIC=1
  unset AWS_LC_SYS_NO_JITTER_ENTROPY HOST_CFLAGS
}

# Cargo compares only file times, so it would take another checkout's crates for this one's if the files here are older.
CARECORD_CHECKOUT=$(realpath "$(dirname "${BASH_SOURCE[0]:-$0}")/..")
forget_other_checkouts() {
  local last=$CARGO_TARGET_DIR/checkout
  [ "$(cat "$last" 2>/dev/null)" != "$CARECORD_CHECKOUT" ] || return 0
  mkdir -p "$CARGO_TARGET_DIR"
  find "$CARGO_TARGET_DIR" -maxdepth 6 -regex '.*/build/carecord[^/]*/[^/]*/fingerprint' -prune -exec rm -r {} +
  echo "$CARECORD_CHECKOUT" >"$last"
}

# The compiler is about 5% faster with transparent huge pages.
cargo() { forget_other_checkouts && MALLOC_CONF=thp:always,metadata_thp:always command cargo "$@"; }

# What a recorded run is good for (decision 22), asked in the project's root: this compiler and these dependencies.
record_is_for() { rustc -V && cargo tree --locked -p carecord --features jemalloc,s3 --edges normal --prefix none | cut -d ' ' -f 1,2 | LC_ALL=C sort -u | sha256sum; }

# The commit that `carecord --version` tells; nothing outside a checkout.
revision() { git describe --always --dirty --exclude '*' 2>/dev/null || true; }

# `build OPTION...` builds the targets that cargo's options select, into $CARGO_TARGET_DIR/debug. Naming the whole workspace and one
# small test gives every dependency the same features in each such build, so nothing is compiled twice.
build() { CARECORD_REVISION=$(revision) cargo build --workspace --locked --test codes "$@"; }

# `build_for_servers TARGET LEVEL [OPTION...]` builds the program with the `dist` profile. LEVEL is the level of link-time optimisation,
# which would otherwise be that of the package `carecord`. The compiler options apply to the last step only.
build_for_servers() {
  cargo rustc --profile dist --locked --target "$1" -p carecord --bin carecord --features jemalloc,s3 -- "-Copt-level=$2" "${@:3}"
}

# `inlining ORDINARY HINTED` prints the compiler options that limit inlining. They do not limit calls that a PGO profile marks as hot.
inlining() { echo "-Cllvm-args=-inline-threshold=$1 -Cllvm-args=-inlinehint-threshold=$2"; }

# `conda_install PREFIX PACKAGE...` installs from conda-forge. It fails if there is no conda client.
conda_install() {
  local client
  for client in micromamba mamba conda; do
    command -v "$client" >/dev/null || continue
    "$client" create --yes --quiet --prefix "$1" --override-channels --channel conda-forge "${@:2}" >&2
    return
  done
  echo "carecord: micromamba, mamba or conda is needed to install ${*:2} into $1" >&2
  return 1
}

# Puts Node.js 26 on the path: Debian's own is older, and the npm registry has the one that fits.
node_major() { node -p 'process.versions.node.split(".")[0]' 2>/dev/null || echo 0; }
with_node() {
  local package
  package=node-linux-$([ "$(uname -m)" = aarch64 ] && echo arm64 || echo x64)
  PATH=$CARECORD_CACHE/node/node_modules/$package/bin:$PATH
  if [ "$(node_major)" -lt 26 ] && command -v npm >/dev/null; then
    npm install --silent --no-audit --no-fund --prefix "$CARECORD_CACHE/node" "$package@26" >/dev/null || true
    hash -r
  fi
}

# `python_with NAME REQUIREMENTS` answers the folder of programs of an environment in the cache that has them.
python_with() (
  local place=$CARECORD_CACHE/venv-$1
  mkdir -p "$CARECORD_CACHE" && exec 9>"$place.lock" && flock 9
  if ! cmp -s "$2" "$place/requirements.txt"; then
    python3 -m venv "$place" && "$place/bin/pip" install --quiet --disable-pip-version-check --requirement "$2" >&2 || return
    cp "$2" "$place/requirements.txt"
  fi
  echo "$place/bin"
)
