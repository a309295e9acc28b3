# The load of twelve-years. The portal, sync and the FHIR API keep running from the first year to the last.
calls=0
mkdir ehr
echo 'nora,Patient/77' > patients.csv
echo '{"resourceType": "Patient", "id": "77"}' > ehr/patient.ndjson

# call COMMAND...: it must succeed at the first attempt.
call() {
  calls=$((calls + 1))
  "$@"
}

start_clients() {
  on Clinic consent allow-writing Clinic --as nora
  rm -f fhir.json
  carecord sync ehr --dir Clinic --patients patients.csv --as bridge --every 1 &>> sync.log &
  clients=($!)
  carecord fhir serve --dir Clinic --port 0 --as nora -o json > fhir.json 2>> fhir.log &
  clients+=($!)
  eventually test -s fhir.json
}

stop_clients() { kill "${clients[@]}"; }

fhir() { curl -sS --fail-with-body -H "Authorization: Bearer $(jq -r .token fhir.json)" "$(jq -r .url fhir.json)/$1"; }

is_synchronised() { [[ $(on Clinic record list --as nora) == *"$1"* ]]; }

# The patient stores a letter and shares it. The doctor of another hospital opens it on her laptop.
share_letter() {
  local record
  record=$(openssl rand -hex 16)
  echo "letter of day $days" > letter.txt
  call on Clinic record add letter.txt --id "$record" --as nora
  call on Clinic consent grant --to "$(cat Laptop/users/eve/carecord/subject.id)" --record "$record" --purpose TREAT --as nora
  call on Laptop record open "$record" --as eve > opened.txt
  cmp letter.txt opened.txt
}

# Runs right after the clock has moved, while the nodes renew.
use_network() {
  local allergen="Allergen of day $days."
  call on Clinic consent allow-writing Clinic --as nora
  jq -nc --arg text "$allergen" '{resourceType: "AllergyIntolerance", id: "a", patient: {reference: "Patient/77"}, code: {$text}}' > allergy
  mv allergy ehr/allergy.ndjson
  share_letter
  call curl -fsS "http://$PORTAL/healthz"
  eventually is_synchronised "$allergen"
  call fhir AllergyIntolerance > allergies.json
  grep -qF "$allergen" allergies.json
}
