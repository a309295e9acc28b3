#!/usr/bin/env bash
# Records which code is busy, for scripts/release.sh: to be run before a release, on a quiet machine (three quarters of an hour).
# Needs the Rust component llvm-tools, or a conda client. Writes network/profile/<machine>.gz, and what it is for.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
cargo build --profile demo --locked -p carecord-chaincode-template
template=$CARGO_TARGET_DIR/demo/carecord-chaincode-template
scripts/rocksdb.sh servers
for_servers
host=$(rustc -vV | sed -n 's/^host: //p')
merge=$(rustc --print sysroot)/lib/rustlib/$host/bin/llvm-profdata
if [ ! -x "$merge" ]; then
  llvm=$(rustc -vV | sed -n 's/^LLVM version: //p')
  merge=$CARECORD_CACHE/llvm-$llvm/bin/llvm-profdata
  [ -x "$merge" ] || conda_install "$CARECORD_CACHE/llvm-$llvm" "llvm-tools=$llvm"
fi
work=$CARECORD_CACHE/profiling
rm -rf "$work/counts" "$work/network" "$work/homes"
# The counters are inserted before the main optimisations, so this build can leave those out.
CARGO_TARGET_DIR=$work/target RUSTFLAGS="-Cprofile-generate=$work/counts $(inlining 0 0)" build_for_servers "$host" 0
carecord=$work/target/$host/dist/carecord

service=
stop() {
  for dir in "$work/network" "$work/homes"; do [ ! -d "$dir" ] || "$carecord" network down --dir "$dir" || true; done
  [ -z "$service" ] || kill "$service" || true
}
trap stop EXIT

# What networks do all day. The counts of a process are written when it ends.
"$carecord" demo
"$carecord" network up --topology network/topologies/bench.toml --dir "$work/network" --detach
"$carecord" bench health --dir "$work/network" --in-flight 128 --patients 300 --seconds 10
"$carecord" bench submit --dir "$work/network" --in-flight 128 --seconds 10
"$carecord" bench submit --dir "$work/network" --in-flight 1 --seconds 10
"$carecord" bench evaluate --dir "$work/network" --in-flight 128 --seconds 5

# A chaincode service, with Fabric's standard calls.
address=${CHAINCODE_SERVER_ADDRESS:-127.0.0.1:9999}
package=$work/assets.tar.gz
rm -f "$package"
"$carecord" chaincode package --label assets --service "$address" --to "$package"
CHAINCODE_ID=assets:$(sha256sum "$package" | cut -c 1-64) CHAINCODE_SERVER_ADDRESS=$address CHAINCODE_TLS_DISABLED=true "$template" &
service=$!
"$carecord" chaincode deploy assets --package "$package" --dir "$work/network"
org=$work/network/organizations/peerOrganizations/hospital-a.carecord.test
assets=(--channel care --chaincode assets --profile "$org/connection-hospitala.json" --msp "$org/users/client-a@hospital-a.carecord.test/msp")
"$carecord" bench submit "${assets[@]}" --function Create --in-flight 128 --seconds 10
"$carecord" bench evaluate "${assets[@]}" --function Read --write-function Create --keys 1000 --in-flight 64 --seconds 10
"$carecord" network down --dir "$work/network"

# Care on home channels, with visiting doctors.
"$carecord" network up --topology network/topologies/homes.toml --dir "$work/homes" --detach
for holders in ABC BCD CDA DAB; do
  "$carecord" home create "Hospital${holders:0:1}" --witness "Hospital${holders:1:1},Hospital${holders:2:1}" --dir "$work/homes"
done
"$carecord" bench health --dir "$work/homes" --in-flight 128 --patients 300 --seconds 60
"$carecord" network down --dir "$work/homes"

"$merge" merge --sparse --output "$work/profile" "$work/counts"
gzip -9nc "$work/profile" > "network/profile/$host.gz"
record_is_for > "network/profile/$host.txt"
rm -rf "$work"
