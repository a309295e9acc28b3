# The steps of `restore-drill`, as functions. The check sets ORGANISATION, ROLE and SOURCES.
# Each round has its own directory outside the hosts' disks.
mkdir -p "$ORGANISATION.drill/ehr"
cd "$ORGANISATION.drill"
set -E
trap 'echo "failed: $BASH_COMMAND" >&2' ERR

refused() {
  if "$@"; then echo "this succeeded: $*" >&2; return 1; fi
}

# Invited users, each with a directory on the laptop.
as_guest() { CARECORD_DIR=~/$ORGANISATION.$1 carecord "${@:2}"; }
accept() { as_guest "$1" identity accept "$1.invite" --words "$(cat "$1.words")" --timeout "$2"; }

invite_guests() {
  for name in stays leaves; do
    carecord identity invite $name --role "$ROLE" --out $name.invite -o json | jq -r .words > $name.words
  done
}
enrol_guests() { for name in stays leaves; do refused accept $name 0; done; }
register_guests() { carecord identity register --enrolled; }
admit_guests() { for name in stays leaves; do accept $name 30; done; }

# The restored CA knows this certificate only from the transaction.
renew_guest() {
  as_guest stays cert renew --user stays
  as_guest stays key rotate --as stays
}

revoke_guest() {
  id=$(carecord identity list --ca "$ORGANISATION" | grep -oE 'leaves[.][^ ]+')
  carecord identity revoke "$id" --ca "$ORGANISATION" --crl crl.pem
  carecord cert revoke --crl crl.pem --org "$ORGANISATION"
}

verify_guests() {
  as_guest stays cert renew --user stays
  refused as_guest leaves cert renew --user leaves
}

# Records of alice at HospitalA. Three of the four vaults have each, so a few are enough to reach every vault.
add_record() {
  carecord record add "$SOURCES/LICENSE" --as alice -o json | jq -r '.record | .id + " " + .cid' >> "$1"
}
add_kept_record() { add_record kept; }
add_erased_record() { add_record erased; }
erase_records() { carecord record erase $(cut -d' ' -f1 erased) --as alice; }
has_erased_record() { find "$CARECORD_DIR/nodes/peer/data/vault/contents" | grep -F "$(cut -d' ' -f2 erased)"; }
verify_erasure() { refused has_erased_record; }

verify_records() {
  carecord record open "$(cut -d' ' -f1 kept)" --as alice | cmp "$SOURCES/LICENSE"
  refused carecord record open "$(head -n 1 erased | cut -d' ' -f1)" --as alice
}

# A claim in the circle is submitted before the backup, and decided after the restore.
submit_claim() {
  jq -n --arg id "$ORGANISATION" '(now | todate) as $now | {value: 12.5, currency: "USD"} as $price | {
    resourceType: "Bundle", type: "collection", entry: [{resource: {
      resourceType: "Claim", id: $id, billablePeriod: {start: $now, end: $now}, total: $price,
      item: [{sequence: 1, net: $price, productOrService: {coding: [{system: "urn:example:services", code: $id}]}}]
    }}]}' > claim.json
  carecord claim submit claim.json --patient alice --plan ../plan.json --as doctor-a
}
decide_claim() { carecord claim adjudicate --plan ../plan.json --as clerk -o json | jq -e '.decisions | length == 1'; }

# A hospital's portal and EHR.
portal_users() { node "$SOURCES/sdk/javascript/checks/restore-drill.js" "$1" http://127.0.0.1:8080 bridge; }

# Gives the EHR one resource for each TYPE:TEXT, and synchronises.
synchronise() {
  jq -nc '{resourceType: "Patient", id: "7"}, ($ARGS.positional[] | split(":") | {
    resourceType: .[0], id: "1", (if .[0] == "Encounter" then "serviceType" else "code" end): {text: .[1]},
    (if .[0] == "AllergyIntolerance" then "patient" else "subject" end): {reference: "Patient/7"}
  })' --args "$@" > ehr/all.ndjson
  touch -d '1 minute ago' ehr/all.ndjson ehr
  carecord sync ehr --patients patients.csv --once --as bridge -o json > synced.json
}

# Fails unless the chart has exactly these of the texts in the drill, in alphabetical order.
chart_has() {
  for id in $(carecord record list --as nora -o json | jq -r '.records[].id'); do
    carecord record open "$id" --as nora
  done > chart
  diff <(printf '%s\n' "$@") <(grep -oE 'Amoxicillin|Asthma|Biopsy|Dialysis|Falls|Gout' chart | sort -u) >&2
}

# Hiding deletes the reader's key shares. The restore brings one back, because the reader still has a grant.
open_hidden() { carecord record open "$(cat hidden)" --as reader; }

prepare_hospital() {
  carecord identity register nora --role patient
  carecord identity register bridge --role practitioner
  carecord consent allow-writing "$ORGANISATION" --as nora
  echo nora,Patient/7 > patients.csv
  synchronise AllergyIntolerance:Amoxicillin Condition:Asthma Flag:Falls
  carecord identity register reader --role practitioner
  carecord record add "$SOURCES/LICENSE" --as nora -o json | jq -r .record.id > hidden
  carecord consent grant --to reader --as nora
  open_hidden | cmp "$SOURCES/LICENSE"
  carecord portal add "$ORGANISATION" --listen 127.0.0.1:8080
  portal_users prepare
}

use_hospital() {
  synchronise AllergyIntolerance:Amoxicillin Condition:Gout Flag:Falls Procedure:Biopsy Encounter:Dialysis
  chart_has Amoxicillin Biopsy Dialysis Falls Gout
  carecord record hide "$(cat hidden)" --as nora
  portal_users use
  timeout 120 sh -c 'while ls "$0" | grep -q .; do sleep 1; done' "$CARECORD_DIR/portals/$ORGANISATION/sign-outs"
}

# During the outage the EHR deleted an old resource, a new one and a new visit, and undid a change. The rest gets no new version.
verify_hospital() {
  synchronise Condition:Asthma Flag:Falls
  chart_has Asthma Falls
  jq -e '.round | .records == 1 and .emptied == 3' synced.json
  { open_hidden 2>&1 || true; } | grep CR-VLT-031
  portal_users verify
  verify_sign_out_devices
}

# Restores the round's backup once more, to a directory that is never started.
verify_sign_out_devices() {
  backups=$(ls -dt ../*.backups | sed -n 1p)
  carecord backup restore --from "$backups"/* --to copy --passphrase-file "${backups%.backups}.passphrase" --sign-out-devices
  jq -se 'length > 0 and all(.devices + .passkeys == {} and .requires_device and .recovery != null)' copy/portals/*/devices/*.json
}

# A host's orderer must vote on each of its channels.
verify_orderer() {
  for channel in care $(carecord circle list -o json | jq -r '.circles[].channel'); do
    timeout 30 sh -c "until carecord orderer status -C $channel | grep -E '^ *orderer .*consenter +active'; do sleep 1; done"
  done
}
