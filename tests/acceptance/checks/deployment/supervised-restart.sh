#!/usr/bin/env bash
# supervised-restart.sh OLD_PROGRAM: upgrades a supervised host by the manual, then runs the portal and sync by their units.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
export CARECORD_DIR=$WORK/var/lib/carecord
units=$sources/network/pack/debian/usr/lib/systemd/system
nodes=(ca peer orderer)

# The operator has no privilege over the services' user namespaces, and so cannot read their environment.
as_operator() { unshare --map-root-user "$@"; }
carecord() { as_operator carecord "$@"; }
start_unit() { python3 "$here/supervisor.py" "$units/$1@.service" "$2" "$3" &> "$3.log" & }
stop_unit() { touch "$1.stopped" && kill "$(tail -n 1 "$1.started")"; }
was_ready() { [ "$(grep -cx READY=1 "$1.notified")" = "$2" ]; }
has_health() { [ "$(reported "$1" health)" = "$2" ]; }
metrics() { curl -fsS "${@:2}" "http://$(reported "$1" operations_address)/metrics"; }
has_metric() { metrics "$1" --oauth2-bearer "$(cat "$CARECORD_DIR/metrics-tokens/HospitalAMSP")" | grep -E "^$2"; }

# has_run NAME COUNT: its supervisor has started it exactly COUNT times, and it now runs this commit.
has_run() {
  eventually was_ready "$1" "$2"
  is_supervised "$1"
  [ "$(wc -l < "$1.started")" = "$2" ]
  [ "/proc/$(tail -n 1 "$1.started")/exe" -ef "$CARECORD_BIN" ]
}

install_old_release() {
  ln -sf "$1" bin/carecord
  carecord org new HospitalA --host ledger.hospital-a.example --orderer --out HospitalA.card
  join_network
  carecord network down
  for node in "${nodes[@]}"; do start_unit carecord "$node" "$node"; done
  eventually carecord network status
  refused "Permission denied" as_operator cat "/proc/$(reported peer pid)/environ"
}

upgrade() {
  ln -sf "$CARECORD_BIN" bin/carecord
  for count in 2 3; do
    refused "systemctl stop" carecord network down
    as_operator bash -ec "$(code_block upgrades.md sh)"
    for node in "${nodes[@]}"; do has_run "$node" $count; done
  done
  carecord network prometheus --out exported
  promtool check config exported/prometheus.yml
  # The other host has no supervisor, although its environment is unreadable too.
  carecord node restart --all --dir other
}

stopped_unit_is_not_taken_over() {
  stop_unit ca
  eventually refused "systemctl start" carecord network status
  refused "systemctl status carecord@ca" carecord node restart ca --timeout 2
  [ "$(reported ca pid)" = null ]
  rm ca.stopped
  has_run ca 4
}

portal() {
  carecord portal add HospitalA --listen 127.0.0.1:8080 --no-start
  start_unit carecord-portal HospitalA portal-HospitalA
  has_run portal-HospitalA 1
  address=$(reported portal-HospitalA operations_address)
  carecord portal restart HospitalA
  has_run portal-HospitalA 2
  [ "$(reported portal-HospitalA operations_address)" = "$address" ]
  refused "systemctl stop carecord-portal@HospitalA" carecord network down
  eventually has_health portal-HospitalA ok
  curl -fsS http://127.0.0.1:8080/api/network > /dev/null
  has_metric portal-HospitalA 'carecord_portal_requests_total\{outcome="served"\} 1$'
  has_metric portal-HospitalA 'carecord_portal_requests_total\{outcome="failed"\} 0$'
  refused 401 metrics portal-HospitalA
}

synchronisation() {
  carecord identity register alice --role patient
  carecord identity register ehr --role practitioner
  carecord consent allow-writing HospitalA --as alice
  mkdir ehr
  echo '{"resourceType": "Patient", "id": "1"}' > ehr/all.ndjson
  echo alice,Patient/1 > patients.csv
  SYNC_OPTIONS="ehr --patients patients.csv --as ehr" start_unit carecord-sync Wards sync-Wards
  has_run sync-Wards 1
  eventually has_metric sync-Wards 'carecord_sync_records_total [1-9]'
  carecord network status | grep -E '^ *sync-Wards +sync +[0-9]+ +ok'
  echo '{"resourceType": "Bundle", "entry": [' > ehr/truncated.json
  eventually refused "source is unreadable" carecord network status
  rm ehr/truncated.json
  eventually has_health sync-Wards ok
}

services_report_failures() {
  carecord network down --dir other
  stop_unit peer
  for service in portal-HospitalA sync-Wards; do eventually has_health $service failing; done
  refused 503 curl -fsS http://127.0.0.1:8080/healthz
  rm peer.stopped
  carecord network up --detach --dir other
  eventually carecord network status
  stop_unit sync-Wards
  eventually refused "sync-Wards: does not run" carecord network status
}

for unit in portal sync; do
  diff <(sed -n '/^User=/,$p' "$units/carecord@.service") <(sed -n '/^User=/,$p' "$units/carecord-$unit@.service") >&2
done
install_old_release "$1"
upgrade
stopped_unit_is_not_taken_over
portal
synchronisation
services_report_failures
echo "${#nodes[@]} nodes stayed supervised through the upgrade and a restart; the portal and sync ran supervised, and reported an outage"
