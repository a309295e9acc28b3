# The steps of `nemesis`, as functions. They run in the directory that all hosts share.
set -E
trap 'echo "failed: $BASH_COMMAND" >&2' ERR

# instrument DIRECTORY HOST: gives the host's processes a clock that can be set, and a disk that can stall.
instrument() { export LD_PRELOAD="$1/clock.so $1/stall.so" CARECORD_CLOCK=$1/$2.clock CARECORD_STALL=$1/$2.stall; }

# Repeats a step that waits for another host's.
soon() {
  for _ in {1..120}; do "$@" 2>/dev/null && return; sleep 0.5; done
  "$@"
}

new_organisation() { carecord org new "$1" --host "ledger.$2.example" --out "$1.card" "${@:3}"; }
draft() { carecord network draft ./*.card --channel care --out care.network -o json | jq -r .words >words; }
join() { carecord network join care.network --words "$(cat words)"; }

# register ROLE NAME...
register() {
  for name in "${@:2}"; do carecord identity register "$name" --role "$1" -o json | jq -r .subject >"$name.id"; done
}
accept_home() { soon carecord home accept "$1" --witness "$2"; }
join_circle() { soon test -s HospitalA.circle && soon carecord circle join HospitalA.circle; }
allow_payment() { carecord consent grant --to "$(cat clerk.id)" --purpose HPAYMT --as alice; }
insure() {
  carecord identity know alice "$(cat alice.id)"
  carecord claim plan --hospital HospitalA --share 20 --out plan.json --as clerk
  carecord claim enroll alice --plan plan.json --back 1 --as clerk
}

# The load. A client that gets no answer in time gives up, and its operation may or may not have happened.
client() { timeout -s KILL "${PATIENCE:-15}" carecord "$@"; }
store() { client record add "$2" --as "$1" -o json | jq -r '.record | .id + " " + .cid'; }
grant() { client consent grant --to "$(cat "$3.id")" --record "$2" --as "$1" -o json | jq -er .grant.id; }
revoke() { client consent revoke "$2" --as "$1"; }
erase() { client record erase "$2" --as "$1"; }
approve_move() { client home approve-move "$1" --to "$2" --as "$1"; }
move() { client home move "$(cat "$1.id")" --to "$2"; }
cancel_move() { client home cancel-move "$1" --as "$1"; }
# Prints the id of the claim's record.
claim() {
  jq -n --arg id "$1" '(now | todate) as $now | {value: 12.5, currency: "USD"} as $price | {
    resourceType: "Bundle", type: "collection", entry: [{resource: {
      resourceType: "Claim", id: $id, billablePeriod: {start: $now, end: $now}, total: $price,
      item: [{sequence: 1, net: $price, productOrService: {coding: [{system: "urn:example:services", code: $id}]}}]
    }}]}' >"$1.json"
  client claim submit "$1.json" --patient alice --plan plan.json --as doctor-a -o json | jq -er '.claims[0].record'
}
opens() { client record open "$2" --as "$1" | cmp - "$3"; }
lacks() { ! ls "$CARECORD_DIR"/nodes/peer/data/vault/contents/* | grep -Fx -f <(printf '%s\n' "${@:-none}") >&2; }
opens_claim() { client record open "$1" --as alice | grep -F "\"$2\"" >/dev/null; }

# Faults, and what an operator does when the cause is gone.
signal() { cat "$CARECORD_DIR"/nodes/*/pid | xargs -r -n 1 kill "-$1" || true; }
start() { carecord network up --detach; }
# The commands stand for the users' devices, whose disks work.
stall_disk() { printf %s "$CARECORD_DIR/nodes" >"$CARECORD_STALL"; }
end_stall() { rm "$CARECORD_STALL" && for node in "$CARECORD_DIR"/nodes/*; do soon carecord node health "${node##*/}"; done; }
back_up() {
  echo "a made-up passphrase for a test" >passphrase
  carecord backup create --to "$1.backups" --passphrase-file passphrase
}
restore() { carecord backup restore --from "$1" --to "$CARECORD_DIR" --passphrase-file passphrase && start; }
repairs() { cat "$CARECORD_DIR"/logs/*.log | grep -c 'a damaged block log was repaired' || true; }
await_repair() { until [ "$(repairs)" -gt "$1" ]; do sleep 0.5; done && soon carecord node health orderer; }
# An upload that no record names is never repaired, so the wait ends without a failure.
await_content() {
  for _ in {1..90}; do [ -e "$1" ] && [ "$(sha256sum <"$1" | cut -c 1-64)" != "$2" ] || return 0; sleep 0.5; done
}
