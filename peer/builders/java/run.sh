# run.sh OUTPUT RUN_METADATA: starts Java chaincode.
. "${0%/*}/../common.sh"
require java
cd "$1"
exec java -jar chaincode.jar --peerAddress "$CORE_PEER_ADDRESS"
