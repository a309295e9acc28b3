#!/usr/bin/env bash
# Edits of the consortium file change the orderers, and remove a hospital that does not answer.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
# shellcheck source=tests/acceptance/checks/deployment/consortium.sh
. "$here/consortium.sh"

MEMBERS+=(Research)
FIRST_PORT[Research]=7350
consortium_file > consortium.toml <<END

[[member]]
name = "Research"
kind = "research"
hosts = ["127.0.0.1:7350"]
orderer = false # of Research
END

# edit SED_SCRIPT OPTION...
revision=1
edit() {
  sed -i "s/^revision = .*/revision = $((++revision))/; $1" consortium.toml
  apply_everywhere "${@:2}"
}
# described MEMBER: prints its table in what the network says of itself.
described() { carecord consortium describe --dir "$WORK/HospitalA" | awk -v RS= -v name="name = \"$1\"" 'index($0, name)'; }
works() {
  local member
  for member in "${MEMBERS[@]}"; do eventually on "$member" network status; done
  store HospitalA consortium.toml --as nora > /dev/null
}

apply_everywhere
on HospitalA identity register nora --role patient
record=$(store HospitalA consortium.toml --as nora)

edit 's/false # of Research/true # of Research/'
[[ $(described Research) == *"orderer = true"* ]]
works

sed -i 's/true # of Research/false # of Research/; s/^revision = .*/revision = 3/' consortium.toml
refused "--remove orderer@Research" on HospitalA consortium apply consortium.toml --yes --timeout 10
edit '' --remove orderer@Research
[[ $(described Research) == *"orderer = false"* ]]
works

on HospitalB network down
MEMBERS=(HospitalA Insurer Research)
awk -v RS= -v ORS='\n\n' '!/name = "HospitalB"/' consortium.toml > edited.toml
mv edited.toml consortium.toml
edit 's/\["HospitalB", "Insurer"\]/["Research", "Insurer"]/; s/false # of Research/true/' --remove HospitalB --remove home@HospitalB
[ -z "$(described HospitalB)" ]
works
on HospitalA record open "$record" --out opened.txt --as nora

# Raft accepts the newcomer's orderer only once the dead one is off the channel.
on Research network down
MEMBERS=(HospitalA Insurer Clinic)
FIRST_PORT[Clinic]=7450
edit 's/"Research"/"Clinic"/; s/:7350/:7450/' --remove Research
[ -z "$(described Research)" ]
[[ $(described Clinic) == *"orderer = true"* ]]
works
on HospitalA record open "$record" --out opened.txt --as nora
echo "a member began and stopped ordering, and two that were down were replaced as witness and orderer, by a member and by a newcomer, each by one edit"
