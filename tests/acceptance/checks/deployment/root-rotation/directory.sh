# A whole network in one directory, without CA processes.
REVOKED='/users/(before|during)@'

# interrupted STEP ORGANISATION PHASE: kills the step as soon as it has recorded its phase.
interrupted() {
  carecord cert root "$1" --org "$2" --dir net &
  until grep -qs "\"phase\": \"$3" net/organizations/*/*/rotation.json; do
    kill -0 $!
    sleep 0.01
  done
  kill -KILL $!
  wait $! || true
}

# every_organisation STEP [EXCEPT]
every_organisation() {
  local name
  for name in $(jq -r '.organisations[].name' net/network.json); do
    [ "$name" = "${2:-}" ] || on net cert root "$1" --org "$name"
  done
}

# as_earlier USER ARGUMENTS...: acts with the certificate that the user had before the rotation.
as_earlier() {
  mkdir -p earlier
  jq --arg name "$1" --arg file "$WORK/$1.pem" '(.users[] | select(.name == $name)).certificate_file = $file' net/network.json > earlier/network.json
  on earlier "${@:2}" --as "$1"
}

keep_certificate() { cp net/organizations/*/*/users/"$1"@*/msp/signcerts/* "$1.pem"; }

rotate_directory() {
  local query=(chaincode query health identity:Me)
  refused "no root rotation is in progress" on net cert root activate --org HospitalA
  interrupted add HospitalA add
  every_organisation add
  refused "cert root activate" on net cert root retire --org HospitalA
  keep_certificate during
  keep_certificate alice
  interrupted activate HospitalA active
  refused "still used by" on net cert root retire --org HospitalA --force
  every_organisation activate
  as_earlier during "${query[@]}"
  on net cert revoke --user during
  refused "access denied" as_earlier during "${query[@]}"
  as_earlier alice "${query[@]}"
  interrupted retire HospitalA retiring
  every_organisation retire
  refused "access denied" as_earlier alice "${query[@]}"
}

# Patients have their first records, proofs of all years verify, and revoked users are refused.
directory_works() {
  local name
  opens net alice "$1"
  stores net alice
  node "$here/root-rotation/patient.js" "http://$(sed -n 's/^listen = "\(.*\)"/\1/p' net/portals/HospitalA/portal.toml)"
  on net audit prove --out "$days-$RANDOM.proof" --as alice
  for name in *.proof; do on net audit verify "$name"; done
  for name in "${@:2}"; do refused "access denied" on net record list --as "$name"; done
}

# off_for DAYS
off_for() {
  on net network down
  advance "$1"
  refused "expired" on net network up --detach
  on net cert recover
  on net network up --detach
}

one_directory() {
  local record name
  on net network up --demo --detach
  on net circle create HospitalA
  on net identity register alice
  for name in before during; do on net identity register $name --role practitioner --organisation HospitalA; done
  on net cert revoke --user before
  record=$(stores net alice)
  directory_works "$record" before

  off_for 730
  on net cert renew --due
  # The revoked certificate was extended too.
  directory_works "$record" before
  advance 30
  directory_works "$record"
  rotate_directory
  has_only G2 net "$REVOKED"
  directory_works "$record" during

  off_for 4000
  for name in add activate retire; do every_organisation $name; done
  has_only G3 net "$REVOKED"
  directory_works "$record" during
  on net network down
}
