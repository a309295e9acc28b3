#!/usr/bin/env bash
# Runs applications for Fabric's test network, before and after certificates, roots and ports change.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=scripts/env.sh
. "$sources/scripts/env.sh"
with_node
export CARECORD_DIR=$WORK/test-network
project=$sources/tests/compat/node
passed=0

# applications COUNT [PATTERN]: exactly that many tests must pass.
applications() {
  timeout 600 node --test-reporter=tap --test-name-pattern="${2:-.}" "$project/test-network/applications.js" | tee tests.tap >&2
  grep -qx "# pass $1" tests.tap
  passed=$((passed + $1))
}

listening() { ss -Hltn | awk '{ print $4 }' | sort -t : -k 2n | xargs; }
listens() { [[ " $(listening) " == *" 127.0.0.1:$1 "* ]]; }

deploy_notes() {
  local id address=127.0.0.1:9999
  id=$(carecord chaincode package --service $address --label notes --to notes.tar.gz)
  (cd "$project/notes" && exec ../node_modules/.bin/fabric-chaincode-node server --chaincode-address $address --chaincode-id "$id") &> notes.log &
  eventually listens 9999
  carecord chaincode deploy notes --package notes.tar.gz
}

# lists HOST PEERS ROOTS: the host's profile has that many peers, each with that many TLS roots.
lists() {
  jq -e "[.peers[].tlsCACerts.pem | [scan(\"BEGIN\")] | length] == [range($2) | $3]" "$1"/organizations/*/*/connection-hospitala.json
}

# The profiles of host directories follow a second peer and a new root.
hosts_follow() {
  local words
  CARECORD_DIR=$WORK/first
  carecord org new HospitalA --host ledger.hospital-a.example --orderer --out HospitalA.card
  join_network
  lists first 1 1
  words=$(carecord peer export --out HospitalA.peer -o json | jq -r .words)
  carecord peer add HospitalA.peer --dir second --words "$words" --host ledger.hospital-a.example --first-port 7350 --timeout 300
  lists second 2 1
  eventually lists first 2 1
  carecord cert root add
  lists first 2 2
}

carecord network up --test-network --detach --timeout 300
[ "$(listening)" = "$(echo 127.0.0.1:{7050,7051,7053,7054,8054,9051,9054,9443,9444,9445,17054,18054,19054})" ]
deploy_notes
applications 10
home=test-network/organizations/peerOrganizations/org2.example.com
carecord identity list --url localhost:8054 --tls-ca test-network/organizations/fabric-ca/org2/tls-cert.pem --registrar $home/ca-admin/msp
# The orderer's own certificate may remove channels, so the answer is not 403.
tls=test-network/organizations/ordererOrganizations/example.com/orderers/orderer.example.com/tls
refused 404 curl -fsS --cacert $tls/ca.crt --cert $tls/server.crt --key $tls/server.key -X DELETE https://localhost:7053/participation/v1/channels/absent

carecord cert renew --node peer0.org2.example.com --node orderer.example.com --user User1@Org2MSP
carecord cert root add --org Org1MSP
carecord cert root activate --org Org1MSP
applications 5 org1
# The applications' users never renew their certificates.
carecord cert root retire --org Org1MSP --force
applications 10

carecord org new Org3MSP --msp-id Org3MSP --domain org3.example.com --peer peer0 --out org3.json --timeout 300
jq -e '.organizations.Org3.peers == ["peer0.org3.example.com"]' "${home/org2/org3}/connection-org3.json"
carecord network down
node -e 'require("node:net").createServer((socket) => socket.destroy()).listen(9051, "127.0.0.1")' &
eventually listens 9051
carecord network up --move-ports --detach --timeout 300
applications 2 fabric-network
carecord network down

config=test-network/nodes/ca-org1/node.toml
sed -i '1i listen = "0.0.0.0:7054"' $config
refused "publicly known" timeout 60 carecord node run ca --config $config
hosts_follow
echo "$passed application tests passed, on the new network and after renewal, root rotation and a moved port"
