# Sourced by the Makefile's recipes and by people: where builds go and where the prebuilt RocksDB lies.
# Always the same values: a changed ROCKSDB_LIB_DIR would make cargo build RocksDB again.
export CARECORD_CACHE=${CARECORD_CACHE:-$HOME/.cache/carecord}
export CARGO_TARGET_DIR=${CARGO_TARGET_DIR:-$CARECORD_CACHE/target}
export ROCKSDB_LIB_DIR=$CARECORD_CACHE/rocksdb-0.19.0+11.8.1
ROCKSDB_FOR_SERVERS=$ROCKSDB_LIB_DIR/servers
export ROCKSDB_STATIC=1
export PATH=$PATH:$CARECORD_CACHE/prometheus/usr/bin
# For the builds outside the workspace, which network/bindgen does not reach.
BINDGEN_EXTRA_CLANG_ARGS=-I$(gcc -print-file-name=include)
export BINDGEN_EXTRA_CLANG_ARGS

# What a recorded run is good for (decision 22), asked in the project's root: this compiler and these dependencies.
record_is_for() { rustc -V && cargo tree --locked -p carecord --edges normal --prefix none | cut -d ' ' -f 1,2 | LC_ALL=C sort -u | sha256sum; }

# The commit that `carecord --version` tells; nothing outside a checkout.
revision() { git describe --always --dirty --exclude '*' 2>/dev/null || true; }

# Builds the workspace's programs into $CARGO_TARGET_DIR/debug. Naming one test gives the dependencies the features that they
# have under `make test`, so nothing is compiled twice.
build_debug_programs() { cargo build --workspace --locked --bins --test codes; }

# Puts Node 20 on the path: Debian's own is older, and the npm registry has the one that fits.
node_major() { node -p 'process.versions.node.split(".")[0]' 2>/dev/null || echo 0; }
with_node() {
  local package
  package=node-linux-$([ "$(uname -m)" = aarch64 ] && echo arm64 || echo x64)
  PATH=$CARECORD_CACHE/node/node_modules/$package/bin:$PATH
  if [ "$(node_major)" -lt 20 ] && command -v npm >/dev/null; then
    npm install --silent --no-audit --no-fund --prefix "$CARECORD_CACHE/node" "$package@20" >/dev/null || true
    hash -r
  fi
}

# `python_with NAME REQUIREMENTS` answers the folder of programs of an environment in the cache that has them.
python_with() {
  local place=$CARECORD_CACHE/venv-$1
  if ! cmp -s "$2" "$place/requirements.txt"; then
    python3 -m venv "$place" && "$place/bin/pip" install --quiet --disable-pip-version-check --requirement "$2" >&2 || return
    cp "$2" "$place/requirements.txt"
  fi
  echo "$place/bin"
}
