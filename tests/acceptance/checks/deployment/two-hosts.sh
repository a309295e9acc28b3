# Three members with an orderer each. HospitalA has a second host, named Second.
# shellcheck disable=SC2154 # common.sh sets `here` and `sources`.
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
# shellcheck source=scripts/env.sh
. "$sources/scripts/env.sh"
with_node
MEMBERS=(HospitalA HospitalB Insurer)

create_members() {
  bootstrap_members
  on HospitalB identity register doctor --role practitioner
  on Insurer identity register clerk --role insurer
  on HospitalA identity register nora --role patient
}

add_second_host() {
  local words
  words=$(on HospitalA peer export --out HospitalA.peer -o json | jq -r .words)
  on Second peer add HospitalA.peer --words "$words" --host 127.0.0.1 --one-machine --first-port 7350 --timeout 300
  eventually on HospitalA peer status
}

# has_health HOST NAME HEALTH: what the table of `network status` shows for a node or service.
has_health() { [[ $(on "$1" network status 2> /dev/null | grep -m1 -w "$2" || true) == *" $3 "* ]]; }
