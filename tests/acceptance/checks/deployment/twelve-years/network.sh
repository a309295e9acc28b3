# The hosts of twelve-years. Each is a network directory with a CA, a peer and an orderer.
# shellcheck disable=SC2154 # common.sh sets `here`.
# shellcheck source=tests/acceptance/checks/deployment/members.sh
. "$here/members.sh"
MEMBERS=(Clinic Hospital Insurer)

set_up() {
  bootstrap_members
  on Clinic identity register nora --role patient
  on Clinic identity register bridge --role practitioner
  on Clinic portal add Clinic --listen $PORTAL
  invite eve Laptop
}

# invite NAME MACHINE: the hospital invites a doctor, who keeps her keys on her own machine.
invite() {
  local words accepting
  words=$(on Hospital identity invite "$1" --role practitioner --out "$1.invite" -o json | jq -r .words)
  on "$2" identity accept "$1.invite" --words "$words" &
  accepting=$!
  while kill -0 $accepting 2> /dev/null; do
    sleep 2
    on Hospital identity register --enrolled
  done
  wait $accepting
}

# Open connections outlive their certificates. A restart makes nodes and running clients connect anew.
restart_nodes() {
  local host
  for host in "${MEMBERS[@]}"; do
    eventually on "$host" network status
    on "$host" node restart --all
  done
}

# advance DAYS: sets the clock forward.
advance() {
  days=$((days + $1))
  # Written in place, because the processes have mapped the file.
  python3 -c 'import struct, sys; open(sys.argv[1], "r+b").write(struct.pack("q", int(sys.argv[2])))' "$CARECORD_CLOCK" $((days * 86400))
  echo "day $days" >&2
}
