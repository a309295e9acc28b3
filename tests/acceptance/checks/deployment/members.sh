# Members on one machine. Each is a network directory, and the caller lists their names in MEMBERS.
# shellcheck disable=SC2034 # The checks use PORTAL.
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

# All members that have a descriptor join the main channel.
bootstrap_channel() {
  local words
  words=$(on "${MEMBERS[0]}" network draft ./*.card --channel care --out care.network -o json | jq -r .words)
  on_all network join care.network --words "$words" --timeout 300
}

# Two hospitals and an insurer, each with a CA, a peer and an orderer.
bootstrap_members() {
  new_member "${MEMBERS[0]}" hospital 7050
  new_member "${MEMBERS[1]}" hospital 7150
  new_member "${MEMBERS[2]}" insurer 7250
  bootstrap_channel
}

# The circle of Insurer and the first member.
create_circle() {
  on Insurer circle create "${MEMBERS[0]}" --out first.circle &
  local creating=$!
  eventually test -s first.circle
  on "${MEMBERS[0]}" circle join first.circle
  wait $creating
}
