#!/usr/bin/env bash
# HospitalA has a downtime reader. This prepares its patients, and portal/checks/downtime.js plays the outages.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
# shellcheck source=tests/acceptance/checks/deployment/consortium.sh
. "$here/consortium.sh"

mkdir ehr
consortium_file > consortium.toml <<END
downtime = true
[member.portal]
listen = "$PORTAL"
[[member.ehr]]
name = "Wards"
source = "$WORK/ehr"
END
apply_everywhere
on HospitalB identity register doctor-b --role practitioner
on HospitalB identity register auditor --role auditor
on HospitalB identity register omar --role patient
for patient in nora paul quinn; do on HospitalA identity register $patient --role patient; done

# admit HOST USER FAMILY_NAME ENCOUNTER: the EHR of HospitalA gets the patient and their stay.
admit() {
  on "$1" consent allow-writing HospitalA --as "$2"
  jq -nc --arg user "$2" --arg id "$(id_of "$1" "$2")" --arg family "$3" --argjson stay "$4" '
    {resourceType: "Patient", id: $user, identifier: [{system: "urn:carecord:id", value: $id}], name: [{given: ["Trial"], family: $family}], birthDate: "1960-05-04"},
    {resourceType: "Encounter", id: "stay-\($user)", class: {code: "IMP"}, subject: {reference: "Patient/\($user)"}} + $stay' >> ehr.ndjson
}
admit HospitalB omar Visitor '{"status": "in-progress"}'
admit HospitalA nora Resident '{"status": "in-progress"}'
admit HospitalA quinn Forbidding '{"status": "in-progress"}'
admit HospitalA paul Discharged '{"status": "finished", "period": {"start": "2020-01-01", "end": "2020-01-03"}}'
mv ehr.ndjson ehr/all.ndjson

. "$sources/scripts/env.sh"
with_node
node "$sources/portal/checks/downtime.js" | tail -n 1 > verdict
jq -r '.wrong[]' verdict >&2
jq -e '.wrong == []' verdict > /dev/null

sed -i '/^downtime/d; s/^revision = 1/revision = 2/' consortium.toml
apply_everywhere --remove downtime
[ -z "$(ls HospitalA/downtime/copies)" ]
on HospitalA network status
jq -r .figure verdict
