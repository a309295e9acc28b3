#!/usr/bin/env bash
# Damages a hospital's encrypted records, and then one ledger at a time.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/two-hosts.sh
. "$here/two-hosts.sh"
export CARECORD_DIR=$WORK/HospitalA

# flip FILE OFFSET: inverts one bit.
flip() { python3 -c 'import mmap, sys; f = open(sys.argv[1], "r+b"); mmap.mmap(f.fileno(), 0)[int(sys.argv[2])] ^= 1' "$@"; }
# copy HOST NAME: the path of a record's ciphertext.
copy() { find "$1/nodes/peer/data/vault" -name "$(jq -r .record.cid "$2.json")" | grep .; }
store() { carecord record add "$1" --as nora -o json > "$1.json"; }
open() { rm -f seen; carecord record open "$(jq -r .record.id "$1.json")" --out seen --as nora && cmp seen "$1"; }
by_command() { open small; open large; }
by_batch() { carecord record search finding --as nora -o json | grep "$(jq -r .record.id small.json)"; open large; }
by_portal() { node "$here/damaged-data.js" "$1" "http://$PORTAL"; }

try_damaging() {
  carecord vault verify --repair &&
    rm "$(copy HospitalA small)" &&
    flip "$(copy HospitalA large)" 2000000 &&
    refused "damaged or missing: 2" carecord vault verify
}
# A repair that an earlier step has started can undo the damage before it is seen.
damage_records() { eventually try_damaging; }

# damage_ledger CHANNEL OTHER: the peer starts with the other channel, and says what is wrong.
damage_ledger() {
  carecord portal stop HospitalA
  carecord network down --node peer
  # The peer would repair a changed byte by itself.
  truncate -s 2000 "$(find "HospitalA/nodes/peer/data/ledgers/$1/blocks" -name '*.log' | sort | head -n 1)"
  refused "running with its other channels" carecord network up --detach --timeout 300
  refused "channel '$1'" carecord network status
  refused "channel '$1'" carecord node health peer
  refused "peer on $1" carecord vault verify
  has_health HospitalA peer degraded
  [ "$(reported peer 'channels | keys[]')" = "$2" ]
}

repair_ledger() {
  carecord network down --node peer
  rm -r "HospitalA/nodes/peer/data/ledgers/$1"
  carecord network up --detach --timeout 300
  eventually carecord network status
}

use_main_channel() {
  echo "a finding stored while $1 is damaged" > small
  store small
  by_command
  by_portal single
  by_portal direct
}

id_of() { on "$1" identity show "$2" -o json | jq -r .subject; }
grant() { carecord consent grant --to "$@" --as nora -o json | jq -r .grant.id; }

# One on the main channel, and two in the circle.
give_grants() {
  on_main=$(grant "$(id_of HospitalB doctor)")
  in_circle=$(grant Insurer --purpose HPAYMT)
  grant "$(id_of Insurer clerk)" --purpose HPAYMT
}

revoke_without_circle() {
  # shellcheck disable=SC2086 # Each list is a command of several words.
  for list in "consent list" "audit list"; do
    carecord $list --as nora -o json | jq -e .incomplete
    carecord $list --as nora 2>&1 | grep "this answer is incomplete"
  done
  refused "an id is needed" carecord consent revoke --as nora
  refused "may remain" carecord consent revoke --from Insurer --as nora
  carecord consent revoke "$on_main" --as nora
  carecord consent revoke "$in_circle" --as nora
  carecord consent revoke --from "$(id_of Insurer clerk)" --as nora
  carecord record hide "$(jq -r .record.id small.json)" --as nora
}

all_are_revoked() {
  carecord consent list --as nora -o json |
    jq -e '.incomplete == false and ([.grants[] | select(.effect == "permit") | .revoked != null] == [true, true, true])'
}

create_members
# This check is about the repairs that readers and commands start, so the routine read-back must not come first.
for host in "${MEMBERS[@]}"; do
  printf '\n[vault]\nrepair_seconds = 360000\n' >> "$host/nodes/peer/node.toml"
  on "$host" node restart peer
done
carecord portal add HospitalA --listen $PORTAL
echo "a made-up finding" > small
head -c 3000000 /dev/urandom > large
store small
store large
carecord vault verify
for host in HospitalB Insurer; do for name in small large; do eventually copy $host $name; done; done

for read in by_command by_batch "by_portal single" "by_portal batch"; do
  damage_records
  $read
  eventually carecord vault verify
done
damage_records
carecord vault verify --repair
cmp "$(copy HospitalA large)" "$(copy Insurer large)"

# No copy is whole, but every part is intact somewhere.
cp "$(copy Insurer large)" intact
flip "$(copy HospitalA large)" 1000000
for host in HospitalB Insurer; do flip "$(copy $host large)" 2000000; done
open large
flip "$(copy HospitalA large)" 2000000
refused CR-VLT-023 open large
[ ! -e seen ]
refused "no intact copy" carecord vault verify --repair
cp intact "$(copy Insurer large)"
on_all vault verify --repair

create_circle
give_grants
circle=$(carecord circle list -o json | jq -r '.circles[0].channel')
damage_ledger "$circle" care
use_main_channel "a circle"
revoke_without_circle
repair_ledger "$circle"
eventually all_are_revoked

add_second_host
damage_ledger care "$circle"
use_main_channel "the main channel"
repair_ledger care
eventually carecord vault verify
echo "damaged and missing records opened in 4 ways and were repaired; the peer ran with either of its 2 ledgers damaged"
