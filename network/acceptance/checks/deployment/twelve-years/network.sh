# The hosts of twelve-years. Each is a network directory with a CA, a peer and an orderer.
MEMBERS=(Clinic Hospital Insurer)
PORTAL=127.0.0.1:8080

# on HOST ARGUMENTS...: runs carecord there.
on() { CARECORD_DIR=$WORK/$1 carecord "${@:2}"; }

# on_all ARGUMENTS...: runs carecord on all members at once.
on_all() {
  local host pid pids=()
  for host in "${MEMBERS[@]}"; do
    on "$host" "$@" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid"; done
}

new_member() { on "$1" org new "$1" --kind "$2" --host 127.0.0.1 --one-machine --first-port "$3" --orderer --out "$1.card"; }

set_up() {
  local words
  new_member Clinic hospital 7050
  new_member Hospital hospital 7150
  new_member Insurer insurer 7250
  words=$(on Clinic network draft ./*.card --channel care --out care.network -o json | jq -r .words)
  on_all network join care.network --words "$words" --timeout 300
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

create_circle() {
  on Insurer circle create Clinic --out clinic.circle &
  local creating=$!
  eventually test -s clinic.circle
  on Clinic circle join clinic.circle
  wait $creating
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
