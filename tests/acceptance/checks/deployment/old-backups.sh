#!/bin/bash
# shellcheck source-path=SCRIPTDIR
# Restores a backup that predates renewals, revocations and other members' root rotations. Any command that fails ends the check.
. "$(dirname "$0")/common.sh"
. "$here/twelve-years/network.sh"
. "$here/twelve-years/roots.sh"
. "$here/root-rotation/hosts.sh"
days=0
VAULT=nodes/peer/data/vault
(umask 077; echo "a passphrase for the check" > passphrase)

# warns TEXT COMMAND...: it must succeed, and print TEXT.
warns() { "${@:2}" 2>&1 | grep -F "$1"; }

has_current_crl() {
  operations Clinic peer /metrics | awk -v now="$(date +%s)" '/^carecord_crl_next_update/ && $2 > now { found = 1 } END { exit !found }'
}

back_up_incomplete_vault() {
  local cid
  echo "a letter" > letter.txt
  cid=$(on Clinic record add letter.txt --as nora -o json | jq -r .record.cid)
  for _ in {1..10}; do
    rm -rf incomplete Clinic/$VAULT/contents/*/"$cid"
    refused "this backup is incomplete" on Clinic backup create --to incomplete --passphrase-file passphrase && break
    # A vault checks each new record soon after its commit, and may have fetched the copy again. Only that excuses the success.
    ls incomplete/*/$VAULT/contents/*/"$cid"
  done
  refused "this backup is incomplete" carecord backup verify incomplete/*
}

lose_second_vault() {
  copy_to_second_host
  on Second identity register locum --role practitioner
  on Second cert revoke --user locum
  refused "was revoked" on Second cert renew --user locum
  on Second network down
  rm -r Second/$VAULT
  refused "break-glass" on Second network up --detach
  (umask 077; head -c 32 /dev/urandom > Second/$VAULT/custodian.key)
  on Second network up --detach
  eventually refused "custodian.key differs" on Second peer status
  refused "custodian.key differs" on Second identity register stand-in --role practitioner
  on Second network down
  cp Hospital/$VAULT/custodian.key Second/$VAULT
  on Second network up --detach
  eventually on Second peer status
  on Second network down
  on Hospital peer remove "$(jq -r '.nodes[0].address' Second/network.json)"
}

rotate_other_members() {
  local host
  for host in Clinic Insurer; do on $host cert root add; done
  advance 1
  for host in Clinic Insurer; do on $host cert root activate; retire $host; done
  # The running peer must accept its administrator's new certificate.
  on Clinic snapshot create
}

restore_hospital() {
  on Hospital network down
  rm -r Hospital
  carecord backup restore --from backups/* --to "$WORK/Hospital" --passphrase-file passphrase
  refused "was restored" on Hospital cert renew --user dismissed
  refused "" on Hospital network up --detach --timeout 10
  refused "lacks this directory" on Hospital network refresh care.network
  on Clinic network export --out care.network
  on Hospital network refresh care.network
  on Hospital network up --detach
  eventually on Hospital cert renew --user registrar
}

return_orderer() {
  local step member
  on Hospital channel leave -C care --node orderer --force
  on Hospital network up --detach
  for step in remove add; do
    on Hospital orderer $step orderer --out $step.update
    for member in "${MEMBERS[@]}"; do on "$member" org approve $step.update --out "$step.by-$member"; done
    on Hospital org submit $step.update "$step".by-*
  done
  eventually on Hospital network status
}

set_up
back_up_incomplete_vault
lose_second_vault
on Hospital identity register dismissed --role practitioner
on Hospital backup create --to backups --passphrase-file passphrase
on Hospital cert revoke --user dismissed
advance 300
on_all cert renew --due
eventually has_current_crl
on Hospital cert check --within 100d
# This renews the doctor's certificate. She makes no transaction of her own with it.
on Laptop cert renew --due
rotate_other_members
restore_hospital
return_orderer

refused "was revoked" on Hospital cert renew --user dismissed
on Laptop record list --as eve
eve=$(on Hospital identity list --ca Hospital | grep -o 'eve\.[^ ]*' | sed -n 1p)
warns "also run \`carecord identity suspend" on Hospital identity revoke "$eve" --ca Hospital --crl eve.crl
on Hospital cert revoke --crl eve.crl --org Hospital
refused "access denied" on Laptop record list --as eve
echo "a backup of 301 days was restored after two root rotations; 3 revoked users stayed out"
