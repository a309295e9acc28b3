#!/usr/bin/env bash
# Sets up the network of `soak`, and hands it to main.js with this script's options.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/../deployment/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
# shellcheck source=scripts/env.sh
. "$sources/scripts/env.sh"
with_node
soak=$sources/tests/acceptance/checks/soak
MEMBERS=(HospitalA HospitalB Insurer)
# A build may replace the program during the hours of a run.
cp --remove-destination "$CARECORD_BIN" bin/carecord
export CARECORD_BIN=$WORK/bin/carecord

# `preload NAME` builds a library into the list that every later process of the network gets.
preloaded=
preload() {
  cc -shared -fPIC -O2 -o "$1.so" "$soak/$1.c"
  preloaded="$preloaded $WORK/$1.so"
}
preload heap
if [[ $1 == --real-minutes=* ]]; then
  backup_interval=$((${1#*=} / 3))m
else
  backup_interval=12h
  preload clock
fi
[[ $* != *--plant-leaks* ]] || preload leaks
head -c 8 /dev/zero > clock
mkdir heaps network-tmp
export SOAK_CLOCK=$WORK/clock SOAK_HEAPS=$WORK/heaps LD_PRELOAD=$preloaded

apply_consortium_file() {
  local member pid pids=() port=17100
  mkdir ehr-export
  sed "s|WORK|$WORK|; s|EVERY|$backup_interval|" "$soak/consortium.toml" > consortium.toml
  for member in "${MEMBERS[@]}"; do
    # Each host reads the network's fingerprint from what the others print.
    # shellcheck disable=SC2094
    on "$member" consortium apply consortium.toml --host 127.0.0.1:$port --yes --words-file words --timeout 900 >> words 2>&1 &
    pids+=($!)
    port=$((port + 100))
  done
  for pid in "${pids[@]}"; do wait "$pid" || { cat words >&2; return 1; }; done
}

# register MEMBER ROLE NAME...
register() {
  local name
  for name in "${@:3}"; do on "$1" identity register "$name" --role "$2" -o json | jq -r .subject > "$name.id"; done
}

register_people() {
  register HospitalA practitioner doctor-a
  register HospitalA patient alice carol dora
  register HospitalB practitioner doctor-b
  register HospitalB patient bob
  register Insurer insurer clerk
  on HospitalA consent allow-writing HospitalA --as alice
  on HospitalA consent allow-writing HospitalA --as dora
  on Insurer circle enter "$(cat clerk.id)" --with HospitalA
  on HospitalA consent grant --to "$(cat clerk.id)" --purpose HPAYMT --days 90 --as alice
  on Insurer identity know alice "$(cat alice.id)"
  on Insurer claim plan --hospital HospitalA --share 20 --out plan.json --as clerk
  on Insurer claim enroll alice --plan plan.json --back 1 --as clerk
}

# Only HospitalA runs the service, so only it endorses.
deploy_chaincode() {
  local id address=127.0.0.1:9998
  id=$(carecord chaincode package --service $address --label assets --to assets.tar.gz -o json | jq -r .package_id)
  CHAINCODE_SERVER_ADDRESS=$address CHAINCODE_ID=$id CHAINCODE_TLS_DISABLED=true "$SOAK_CHAINCODE" &> chaincode.log &
  echo $! > chaincode.pid
  on HospitalA chaincode deploy assets --package assets.tar.gz --policy "OR('HospitalAMSP.peer')" --timeout 300
  on HospitalB chaincode install assets.tar.gz
  on HospitalB chaincode approve assets.definition
}

{
  TMPDIR=$WORK/network-tmp apply_consortium_file
  register_people
  deploy_chaincode
} > set-up.log
# The check itself keeps the real time.
LD_PRELOAD='' SOAK_PRELOAD=$preloaded node "$soak/main.js" "$@"
