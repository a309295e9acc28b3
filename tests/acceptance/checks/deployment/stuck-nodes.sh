#!/usr/bin/env bash
# Faults that leave every process running: a stalled disk, a wrong clock, a ledger that hangs, and a policy that nobody can satisfy.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
cc -shared -fPIC -O2 -o stall.so "$here/../stall.c"
export LD_PRELOAD=$WORK/stall.so CARECORD_STALL=$WORK/stalled CARECORD_DIR=$WORK/network
# A node is stuck after five rounds of 30 seconds at the same height.
stuck_after=150

node_field() { jq -r --arg name "$1" ".nodes[] | select(.name == \$name) | .$2" "$CARECORD_DIR/network.json"; }
nodes_of() { jq -r --arg role "$1" '.nodes[] | select(.role == $role) | .name' "$CARECORD_DIR/network.json"; }
pid_of() { cut -d ' ' -f 1 "$(node_field "$1" pid_file)"; }
is_gone() { ! grep -qE '^State:\s+[^Z]' "/proc/$1/status"; }
stop() { kill "$(pid_of "$1")" && eventually is_gone "$(pid_of "$1")"; }
stall() { printf %s "$1" > "$CARECORD_STALL"; }
set_clock() { python3 -c 'import struct, sys; open("clock", "r+b").write(struct.pack("q", int(sys.argv[1])))' "$1"; }
is_live() { carecord node health "$1" --live; }
transact() { carecord tx submit health identity:Orgs --as doctor-a; }
metric() {
  local token
  token=$CARECORD_DIR/metrics-tokens/$(node_field "$1" msp_id)
  curl -sS --cacert "$(node_field "$1" operations_tls.ca_file)" --oauth2-bearer "$(cat "$token")" \
    "https://$(node_field "$1" operations_address)/metrics" | awk -v series="$2" '$1 == series { print $2 }'
}
has_metric() { [ "$(metric "$1" "$2")" = "$3" ]; }
pings() { grep -cx WATCHDOG=1 notified || true; }
has_more_pings() { (($(pings) > $1)); }

# No orderer of this network has a leader for as long as the other faults take.
begin_outage_elsewhere() {
  carecord network up --demo --detach
  for orderer in $(nodes_of orderer | tail -n +2); do stop "$orderer"; done
}

outage_elsewhere_has_restarted_nobody() {
  ((SECONDS > $1 + stuck_after + 30)) || sleep $(($1 + stuck_after + 30 - SECONDS))
  for node in $(nodes_of peer) $(nodes_of orderer | head -n 1); do is_live "$node"; done
  if grep -E 'the node is stuck|the node restarts' "$CARECORD_DIR"/logs/*.log; then return 1; fi
}

stalled_leader_steps_aside_and_returns() {
  local leader pid
  for orderer in $(nodes_of orderer); do
    if has_metric "$orderer" 'consensus_etcdraft_is_leader{channel="care"}' 1; then leader=$orderer; fi
  done
  pid=$(pid_of "$leader")
  stall "$(node_field "$leader" data_dir)"
  eventually refused "$leader" is_live "$leader"
  eventually transact
  rm "$CARECORD_STALL"
  eventually carecord network status
  [ "$(pid_of "$leader")" = "$pid" ]
}

leader_with_a_wrong_clock_stops_nobody() {
  cc -shared -fPIC -O2 -o clock.so "$sources/tests/harness/src/clock.c"
  head -c 8 /dev/zero > clock
  local orderer
  orderer=$(nodes_of orderer | head -n 1)
  stop "$orderer"
  LD_PRELOAD="$LD_PRELOAD $WORK/clock.so" CARECORD_CLOCK=$WORK/clock carecord network up --detach
  eventually carecord orderer transfer-leader -C care --to "$orderer"
  transact
  set_clock 86400
  transact
  has_metric "$orderer" 'consensus_etcdraft_is_leader{channel="care"}' 1
  set_clock 0
  eventually carecord network status
}

# The ciphertexts can be on a volume of their own.
stalled_ciphertexts_decide_the_verdict() {
  local writer
  carecord identity register alice
  echo "a made-up finding" > finding.txt
  stall "$(node_field hospital-a data_dir)/vault/contents"
  carecord record add finding.txt --as alice &> first-write.log &
  writer=$!
  eventually has_metric hospital-a 'carecord_records_available{channel="care"}' 0
  rm "$CARECORD_STALL"
  wait $writer || true
  eventually has_metric hospital-a 'carecord_records_available{channel="care"}' 1
  carecord record add finding.txt --as alice
}

# With one of four peers down, enough nodes are serving. Only the results show that nothing commits.
failing_transactions_decide_the_verdict() {
  local available='carecord_records_available{channel="care"}' probes='carecord_probe_transactions_total{channel="care"}'
  carecord chaincode deploy health --policy "AND('HospitalAMSP.peer','HospitalBMSP.peer','InsurerMSP.peer','ResearchMSP.peer')"
  transact
  stop research
  eventually has_metric hospital-a 'carecord_records_holders_down{channel="care"}' 1
  has_metric hospital-a "$available" 1
  refused error transact
  eventually has_metric hospital-a "$available" 0
  has_metric hospital-a 'carecord_probe_failed{channel="care",step="endorse"}' 1
  refused "transactions fail at hospital-a" carecord network status
  has_metric hospital-a "$probes" 0
  # Nobody but the probe sends a transaction.
  carecord network up --detach
  eventually has_metric hospital-a "$available" 1
  has_metric hospital-a "$probes" 1
  eventually carecord network status
  carecord chaincode deploy health --policy "OutOf(2,'HospitalAMSP.peer','HospitalBMSP.peer','InsurerMSP.peer','ResearchMSP.peer')"
}

# The disk answers, but the peer's writes to its ledger do not return.
stuck_peer_fails_liveness_and_the_watchdog() {
  local before
  stop insurer
  python3 -uc 'import socket
listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listener.bind("\0notify")
while True: print(listener.recv(100).decode())' > notified &
  NOTIFY_SOCKET=@notify WATCHDOG_USEC=2000000 carecord node run peer --config "$(node_field insurer config_file)" &> insurer.log &
  eventually carecord network status
  eventually has_more_pings 0
  stall "$(node_field insurer data_dir)/ledgers"
  eventually transact
  eventually has_metric hospital-a 'carecord_records_holders_down{channel="care"}' 1
  sleep $((stuck_after - 60))
  eventually refused "gets no blocks of channel care" is_live insurer
  before=$(pings)
  for node in hospital-a hospital-b research $(nodes_of orderer); do is_live "$node"; done
  sleep 3
  # One ping may have been on its way.
  (($(pings) <= before + 1))
  rm "$CARECORD_STALL"
  eventually is_live insurer
  eventually has_more_pings $((before + 1))
}

CARECORD_DIR=$WORK/other begin_outage_elsewhere
outage_begun=$SECONDS
carecord network up --demo --detach --move-ports
stalled_leader_steps_aside_and_returns
leader_with_a_wrong_clock_stops_nobody
stalled_ciphertexts_decide_the_verdict
failing_transactions_decide_the_verdict
stuck_peer_fails_liveness_and_the_watchdog
CARECORD_DIR=$WORK/other outage_elsewhere_has_restarted_nobody $outage_begun
echo "a stalled leader stepped aside and returned, one with a wrong clock stopped nobody, stalled ciphertexts and a probe decided the verdict, a stuck peer failed its liveness check, and a lost quorum restarted nobody"
