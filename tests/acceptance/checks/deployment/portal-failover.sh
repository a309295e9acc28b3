#!/usr/bin/env bash
# Runs the portals of two hosts behind nginx by the manual's steps, and kills each host in turn.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/two-hosts.sh
. "$here/two-hosts.sh"
# shellcheck source=tests/acceptance/checks/deployment/proxy.sh
. "$here/proxy.sh"
export VOLUME=$WORK/volume NODE_EXTRA_CA_CERTS=$WORK/portal.crt
PORTAL=portal-HospitalA

# manual HOST NUMBER: runs a block of commands from the manual.
manual() { code_block portal-failover.md sh "$2" | CARECORD_DIR=$WORK/$1 bash -e; }
patient() { node "$here/portal-failover.js" "$1" "$url" "$WORK/HospitalB"; }
has_replicas_behind() { operations "$1" peer /metrics | grep -x "carecord_vault_replicas_behind $2"; }

# lose HOST OTHER: kills every process of the active host, uses the other one, and brings the first back.
lose() {
  has_health "$1" $PORTAL ok
  has_health "$2" $PORTAL standby
  patient sign-out
  cat "$1"/nodes/*/pid "$1"/services/*/*.pid | xargs kill -9
  eventually fetch "$url/healthz"
  patient use
  eventually has_replicas_behind "$2" 1
  on "$1" network up --detach --timeout 300
  eventually on "$1" peer status
  eventually has_replicas_behind "$2" 0
  eventually on "$1" network status
}

create_members
add_second_host
code_block reverse-proxy.md toml > portal.toml
on HospitalA portal add HospitalA --config portal.toml
refused "is running" on HospitalA portal share HospitalA
refused "mount the shared volume" on Second portal share HospitalA
mkdir "$VOLUME"
manual HospitalA 1
ADDRESS=127.0.0.11 manual HospitalA 2
start_nginx "$(code_block portal-failover.md nginx | sed s/192.0.2/127.0.0/; code_block reverse-proxy.md nginx | sed '1,/^}/d')"
ADDRESS=127.0.0.12 manual Second 2
refused "is running" on Second portal run HospitalA
patient sign-up

lose HospitalA Second
patient sign-up
lose Second HospitalA

# A new lock file stands for a file server that has released the lock of a host that was cut off.
frozen=$(cat HospitalA/services/*/*.pid)
kill -STOP "$frozen"
touch "$VOLUME/new.lock"
mv "$VOLUME/new.lock" "$VOLUME/shared.lock"
eventually fetch http://127.0.0.12:8080/healthz
refused "" fetch http://127.0.0.11:8080/api/network &
asking=$!
sleep 1
kill -CONT "$frozen"
wait $asking
eventually grep "another portal has taken over" HospitalA/logs/$PORTAL.log
eventually has_health HospitalA $PORTAL down

on HospitalA portal restart HospitalA
on Second portal stop HospitalA
eventually fetch "$url/healthz"
patient use

(umask 077; echo "a passphrase for the check" > passphrase)
on Second backup create --to backups --passphrase-file passphrase
carecord backup restore --from backups/* --to Restored --passphrase-file passphrase
refused "mount the shared volume" on Restored portal run HospitalA
echo "with either host killed, patients signed in, stored, opened, granted and revoked, and signed-out devices were refused"
