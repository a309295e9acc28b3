# run.sh OUTPUT RUN_METADATA: starts Go chaincode.
exec "$1/chaincode" "-peer.address=$CORE_PEER_ADDRESS"
