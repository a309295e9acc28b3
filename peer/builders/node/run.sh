# run.sh OUTPUT RUN_METADATA: starts Node.js chaincode with its "start" script, as Fabric does.
. "${0%/*}/../common.sh"
require node
cd "$1"
if [ -f server.js ] || node -e 'process.exit((require("./package.json").scripts || {}).start ? 0 : 1)'; then
  exec npm start --no-update-notifier -- --peer.address "$CORE_PEER_ADDRESS"
fi
[ -x node_modules/.bin/fabric-chaincode-node ] || fail 'package.json has no "start" script, and does not depend on fabric-shim'
exec node_modules/.bin/fabric-chaincode-node start --peer.address "$CORE_PEER_ADDRESS"
