#!/usr/bin/env bash
# An intruder copies HospitalA's disk, tries to delete its backups, and wipes it. The operator follows the manual.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
# shellcheck source=tests/acceptance/checks/deployment/consortium.sh
. "$here/consortium.sh"

mkdir repositories
rclone serve restic --append-only --addr 127.0.0.1:8000 repositories &> rclone.log &
echo rest:http://127.0.0.1:8000/first > repository
echo "the first passphrase of the backups" > passphrase
consortium_file > consortium.toml <<END
[member.portal]
listen = "$PORTAL"
[member.backups]
to = "$WORK/backups"
every = "12h"
keep = 1
passphrase_file = "$WORK/passphrase"
restic_repository_file = "$WORK/repository"
END
apply_everywhere
on HospitalB identity register doctor-b --role practitioner
on Insurer identity register clerk --role insurer
on HospitalA identity register doctor-a --role practitioner
on HospitalA identity register nora --role patient
on HospitalA identity register gone --role practitioner
on HospitalA cert revoke --user gone
for host in HospitalB HospitalA; do on $host emergency name "$(id_of HospitalB doctor-b)" --as registrar; done
on Insurer circle enter "$(id_of Insurer clerk)" --with HospitalA
on HospitalA consent grant --to "$(id_of Insurer clerk)" --purpose HPAYMT --as nora

# write PATIENT AUTHOR_HOST AUTHOR: adds a record, and lists it in `acknowledged`.
write() {
  echo "the result number $RANDOM$RANDOM" > result.txt
  local record
  record=$(store "$2" result.txt --patient "$(id_of HospitalA "$1")" --as "$3")
  mv result.txt "$record.txt"
  echo "$1 $record" >> acknowledged
}
opens() { on "$1" record open "$3" --out opened.txt --as "$2" && cmp opened.txt "$3.txt"; }
for reader in doctor-a "$(id_of HospitalB doctor-b)"; do on HospitalA consent grant --to "$reader" --as nora; done
on HospitalA consent allow-writing HospitalB --as nora
write nora HospitalA nora
on HospitalA backup schedule --to backups --passphrase-file passphrase --restic-repository-file repository --keep 1
# All of this is newer than the last backup.
on HospitalA identity register olga --role patient
write olga HospitalA olga
write nora HospitalB doctor-b
write nora HospitalA doctor-a

on HospitalA network down
cp -a HospitalA stolen
export RESTIC_REPOSITORY_FILE=repository RESTIC_PASSWORD_FILE=passphrase RESTIC_CACHE_DIR=$WORK/restic-cache
restic snapshots --json > snapshots.json
# restic would repeat each refused deletion for minutes.
for kind in snapshots keys index data; do
  for file in $(find repositories/first/$kind -type f -printf '%f\n' | head -n 3); do
    [ "$(curl -s -o /dev/null -w '%{http_code}' -X DELETE "http://127.0.0.1:8000/first/$kind/$file")" = 403 ]
  done
done
timeout 10 restic forget --no-lock "$(jq -r '.[0].id' snapshots.json)" &> /dev/null || true
restic snapshots --json | cmp - snapshots.json
if grep -rqaF HospitalAMSP repositories; then exit 1; fi
refused "not a newly restored host" on HospitalA network rekey
rm -r HospitalA backups

for tag in host keys; do restic restore latest --tag $tag --target fetched; done
newest=$(carecord backup list --in fetched -o json | jq -r '.backups[-1].folder')
carecord backup restore --from "$newest" --to HospitalA --passphrase-file passphrase --sign-out-devices
on HospitalA network up --detach --timeout 300
refused "a passphrase that the intruder knows" on HospitalA network rekey
echo "the second passphrase of the backups" > passphrase
echo rest:http://127.0.0.1:8000/second > repository
on HospitalA backup schedule --to backups --passphrase-file passphrase --restic-repository-file repository --keep 1

# The first run is killed while it works on the users.
CARECORD_DIR=$WORK/HospitalA carecord network rekey &
interrupted=$!
has_moved_on() { ! cmp -s {HospitalA,stolen}/"$(jq -r '.users[] | select(.name == "nora") | .certificate_file' stolen/network.json)"; }
until has_moved_on; do kill -0 $interrupted; sleep 0.1; done
kill -9 $interrupted
wait $interrupted || true
approvals=0
while on HospitalA network rekey -o json > rekey.json; [ "$(jq -r .schema rekey.json)" != carecord.rekey/v1 ]; do
  ((++approvals <= 2))
  refused "Finish \`carecord network rekey\`" on HospitalA network status
  on Insurer org approve rekey.update --out rekey.Insurer
  on HospitalA org approve rekey.update --out rekey.HospitalA
  on HospitalA org submit rekey.update rekey.Insurer rekey.HospitalA
done
echo "the first passphrase of the backups" > old-passphrase
refused "an intruder has read this passphrase" on HospitalA backup create --to elsewhere --passphrase-file old-passphrase
refused "have been replaced since its restore" on HospitalA network rekey
jq -e '.exposed.users | contains(["nora", "olga", "doctor-a"])' rekey.json > /dev/null
for member in "${MEMBERS[@]}"; do eventually on "$member" network status; done

while read -r patient record; do opens HospitalA "$patient" "$record"; done < acknowledged
record=$(awk '$1 == "nora" { print $2; exit }' acknowledged)
opens HospitalA doctor-a "$record"
opens HospitalB doctor-b "$record"
write nora HospitalB doctor-b
opens HospitalA nora "$(tail -n 1 acknowledged | cut -d ' ' -f 2)"
on HospitalA consent list --as nora -o json | grep -q HPAYMT
on HospitalA identity register new --role patient
if on HospitalA record list --as gone; then exit 1; fi

# No key or secret of the old disk is in use, except a revoked user's, and the encryption keys that users keep as former ones.
secrets() { find "$1" -type f \( -name '*_sk' -o -name '*.key' -o -name registrar.secret -o -path '*/metrics-tokens/*' \) -not -path '*gone*' -exec sha256sum {} + | sort; }
same=$(join <(secrets stolen) <(secrets HospitalA))
[ -z "$same" ] || { echo "$same" >&2; exit 1; }

# The copy's users and administrators are refused by each member. The intruder trusts the new roots, so the servers must refuse.
for file in $(cd HospitalA; find organizations -path '*tlsca*' -name '*.pem' -o -name ca.crt); do
  [ ! -e "stolen/$file" ] || cat "HospitalA/$file" >> "stolen/$file"
done
refusals=0
for peer in peer peer@HospitalB peer@Insurer; do
  for user in nora doctor-a registrar Admin; do
    on HospitalA chaincode query --node $peer --as $user health identity:Orgs > /dev/null
    refused "access denied: channel [care]" on stolen chaincode query --node $peer --as $user health identity:Orgs
    ((++refusals))
  done
done
on HospitalA emergency name "$(id_of HospitalA doctor-a)" --as registrar
# enrols SECRET_FILE: prints the CA's status for its registrar with that secret.
enrols() { curl -sk -o /dev/null -w '%{http_code}' -u "admin:$(cat "$1")" -d '{}' "https://$(reported ca address)/api/v1/enroll"; }
export CARECORD_DIR=$WORK/HospitalA
[ "$(enrols stolen/nodes/ca/registrar.secret)" = 401 ] && [ "$(enrols HospitalA/nodes/ca/registrar.secret)" != 401 ]

# Emergency access works with the new vault key and one other holder.
on Insurer network down --node peer
on HospitalB emergency declare "found unconscious" --patient "$(id_of HospitalA olga)" --as doctor-b
eventually on HospitalB emergency open "$(awk '$1 == "olga" { print $2 }' acknowledged)" --out opened.txt --as doctor-b
echo "no snapshot could be deleted; after the restore and $approvals approvals, $(wc -l < acknowledged) records open, no copied key is in use, and $refusals calls with copied keys are refused"
