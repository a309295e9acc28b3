#!/usr/bin/env bash
# A hospital's second host runs an orderer, so a new circle has three.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/acceptance/checks/deployment/two-hosts.sh
. "$here/two-hosts.sh"

create_members
add_second_host
on Second orderer add orderer --out second.update
on HospitalB org approve second.update --out second.HospitalB
on Second org submit second.update second.HospitalB
# knows_four HOST: its copy of the main channel's configuration has the new orderer.
knows_four() { [ "$(on "$1" network status -o json | jq '[.members.care[] | select(.node | startswith("orderer"))] | length')" = 4 ]; }
eventually knows_four Insurer
eventually knows_four HospitalA

create_circle
on Second circle join first.circle
on HospitalA consent grant --to "$(on Insurer identity show clerk -o json | jq -r .subject)" --purpose HPAYMT --as nora
for host in Insurer HospitalA Second; do
  on $host network down --node orderer
  eventually on Insurer claim plan --hospital HospitalA --share 20 --out "without-$host.json" --as clerk
  on $host network up --detach
  eventually on $host network status
done
echo "the circle committed a plan without each of its three orderers"
