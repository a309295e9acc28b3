#!/usr/bin/env bash
# Restores backups that the release in $1 wrote. A circle is newer than both, and the insurer has the only orderer.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
MEMBERS=(Hospital Insurer)

add_record() { on Hospital record add "$sources/LICENSE" --as nora -o json > "$1.json"; }
open_record() { on Hospital record open "$(jq -r .record.id "$1.json")" --as "$2" | cmp "$sources/LICENSE"; }
has_copy() { find "$1/nodes/peer/data/vault/contents" -name "$(jq -r .record.cid "$2.json")" | grep . || { echo "no copy"; false; }; }
grant_in_circle() { on Hospital consent grant --to Insurer --purpose HPAYMT --as nora -o json | jq -r .grant.id; }

restore() {
  on "$1" network down
  rm -r "$1"
  carecord backup verify "$1".backups/*
  carecord backup restore --from "$1".backups/* --to "$1" --passphrase-file passphrase
  on "$1" network up --detach --timeout 300
  refused "no copy" has_copy "$1" erased
  eventually open_record kept nora
  refused CR-VLT-031 open_record kept doctor
}

# rejoin_circle HOST PARTNER: the circle keeps its history, and commits again.
rejoin_circle() {
  on "$2" network export -C "$circle" --out "$1.circle"
  on "$1" circle join "$1.circle" --timeout 300
  on Hospital consent revoke "$grant" --as nora
  grant=$(grant_in_circle)
  eventually on_all network status
}

ln -sf "$1" bin/carecord
on Hospital org new Hospital --kind hospital --host 127.0.0.1 --one-machine --first-port 7050 --out Hospital.card
new_member Insurer insurer 7150
bootstrap_channel
on Hospital identity register nora --role patient
on Hospital identity register doctor --role practitioner
on Insurer identity register clerk --role insurer
add_record kept
add_record erased
on Hospital consent grant --to doctor --as nora
open_record kept doctor
echo "twelve or more characters" > passphrase
for host in "${MEMBERS[@]}"; do
  eventually has_copy "$host" erased
  on "$host" backup create --to "$host.backups" --passphrase-file passphrase
done
on Hospital consent revoke --as nora
on Hospital record erase "$(jq -r .record.id erased.json)" --as nora

on_all network down
ln -sf "$CARECORD_BIN" bin/carecord
on_all network up --detach --timeout 300
create_circle
circle=$(on Hospital circle list -o json | jq -r '.circles[0].channel')
grant=$(grant_in_circle)

restore Insurer
refused "already has a circle" on Insurer circle create Hospital --out second.circle --timeout 0
rejoin_circle Insurer Hospital
restore Hospital
rejoin_circle Hospital Insurer
echo "2 backups of an earlier release restored; both hosts rejoined a newer circle, one as its only orderer"
