#!/bin/bash
# shellcheck source-path=SCRIPTDIR
# Three hosts and a doctor's laptop live through twelve years, and are then switched off for two more.
# CARECORD_CLOCK names the file with the clock's offset. Any command that fails ends the check.
. "$(dirname "$0")/common.sh"
. "$here/twelve-years/network.sh"
. "$here/twelve-years/load.sh"
. "$here/twelve-years/roots.sh"

# A certificate is renewed at least 109 days before it expires, so no step skips that period.
STEP_DAYS=100
STEPS=44
# These users' certificates must be left to expire.
LEFT_OUT='/users/(dismissed|locum|stolen)@'
days=0

# expiring HOST DAYS: prints the certificate files that expire within so many days.
expiring() {
  { on "$1" cert check --within "$2d" -o json 2> /dev/null || true; } | jq -rs 'first.certificates[] | select(.ends).file'
}

# is_renewed HOST: its certificates outlast the next step.
is_renewed() {
  local files
  files=$(expiring "$1" $((STEP_DAYS + 5))) && ! grep -Ev "$LEFT_OUT|^$" <<< "$files"
}

# One user is revoked on the channel, one has a certificate revoked only at the CA, and one is excepted.
leave_users_out() {
  local user stolen
  for user in dismissed locum stolen; do on Hospital identity register $user --role practitioner; done
  echo 'except = ["locum"]' > Hospital/renewal.toml
  on Hospital cert revoke --user dismissed
  on Hospital cert renew --user stolen
  stolen=$(echo Hospital/organizations/*/*/users/stolen@*/msp/signcerts/*)
  on Hospital identity revoke --ca Hospital --serial "$(openssl x509 -in "$stolen" -noout -serial | cut -d= -f2)" \
    --aki "$(openssl x509 -in "$stolen" -noout -ext authorityKeyIdentifier | tail -n 1 | tr -d ' :')"
}

# In the network directory itself, `cert check` omits revoked users.
are_left_out() { [ "$(expiring Hospital/organizations 0 | grep -Ec "$LEFT_OUT.*/signcerts/")" = 3 ]; }

# The insurer has had renewal switched off for 300 days.
switch_renewal_on() {
  eventually is_renewed Clinic
  [ -z "$(find Insurer -name replaced)" ]
  rm Insurer/renewal.toml
  advance 1
}

set_up
leave_users_out
echo 'automatic = false' > Insurer/renewal.toml
start_clients
processes=$(cat ./*/nodes/*/pid)
for step in $(seq $STEPS); do
  advance $STEP_DAYS
  use_network
  if ((step == 3)); then switch_renewal_on; fi
  for host in "${MEMBERS[@]}" Laptop; do eventually is_renewed "$host"; done
  case $step in
    # The orderers' certificates in the channel configuration have expired by now.
    5) create_circle; invite ida Tablet ;;
    6) [ "$processes" = "$(cat ./*/nodes/*/pid)" ]; restart_nodes ;;
    30) rotate_roots ;;
    31) retire_roots ;;
    # The first roots have expired by now.
    38) restart_nodes ;;
  esac
  # Nodes and clients look at their certificate files once a second.
  sleep 2
done
are_left_out
renewals=$(find . -path '*/replaced/*.pem' | wc -l)
figure="$days days in $STEPS steps, $renewals renewals, none of $calls calls failed"

stop_clients
for host in "${MEMBERS[@]}"; do on "$host" network down; done
advance 730
recover_network
start_clients
use_network
for host in "${MEMBERS[@]}" Laptop; do eventually is_renewed "$host"; done
echo "$figure; back after two years off"
