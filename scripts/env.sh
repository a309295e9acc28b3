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
