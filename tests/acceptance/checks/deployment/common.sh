# Sourced by the deployment checks. They run as the first process of their own user, network, mount and process namespaces.
set -Eeuo pipefail
[ $$ = 1 ] || { echo "run this with make acceptance, which creates its namespaces" >&2; exit 1; }
trap 'echo "failed at ${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND" >&2' ERR
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
sources=$here/../../../..
mkdir -p "$WORK/bin"
cd "$WORK"
export PATH=$WORK/bin:$PATH:/usr/sbin NO_PROXY='*' no_proxy='*' CARECORD_QUIET=true
ln -s "$CARECORD_BIN" bin/carecord
ip link set lo up
echo "127.0.0.1 localhost ledger.hospital-a.example ledger.hospital-b.example portal.hospital-a.example" > hosts
mount --bind hosts /etc/hosts

# eventually COMMAND...: repeats it for two minutes, until it succeeds.
eventually() {
  local deadline=$((SECONDS + 120))
  until "$@" &> "$WORK/last-try"; do
    ((SECONDS < deadline)) || { tail -n 5 "$WORK/last-try" >&2; echo "timed out: $*" >&2; return 1; }
    sleep 1
  done
}

# refused TEXT COMMAND...: it must fail, and print TEXT.
refused() {
  local said
  if said=$("${@:2}" 2>&1) || [[ $said != *"$1"* ]]; then
    printf '%s\nnot refused with "%s": %s\n' "$said" "$1" "${*:2}" >&2
    return 1
  fi
}

# code_block PAGE LANGUAGE [NUMBER]: prints a code block of a page in docs/operate.
code_block() {
  awk -v fence='```'"$2" -v number="${3:-1}" '/^```/ { inside = $0 == fence && ++seen == number; next } inside' "$sources/docs/operate/$1"
}

# Creates a channel of HospitalA, whose descriptor is in the current directory, and a second hospital.
join_network() {
  local words other
  carecord org new HospitalB --dir "$WORK/other" --host ledger.hospital-b.example --first-port 7150 --out HospitalB.card
  words=$(carecord network draft HospitalA.card HospitalB.card --channel care --out care.network | sed -n 's/^words: //p')
  carecord network join care.network --dir "$WORK/other" --words "$words" --timeout 300 &
  other=$!
  carecord network join care.network --words "$words" --timeout 300
  wait $other
}

# reported NAME FIELD: prints a field of a node or service in `network status`.
reported() {
  { carecord network status -o json 2> /dev/null || true; } |
    jq -rs --arg name "$1" "first | (.nodes + .services)[] | select(.name == \$name) | .$2"
}

# is_supervised NAME: the process that commands know is the one that the check's supervisor started last.
is_supervised() { [ "$(reported "$1" pid)" = "$(tail -n 1 "$WORK/$1.started")" ]; }

# operations HOST ROLE PATH
operations() {
  local address
  address=$(jq -r --arg role "$2" '.nodes[] | select(.role == $role) | .operations_scheme + "://" + .operations_address' "$1/network.json")
  curl -sS --cacert "$1"/organizations/*/*/tlsca/*.pem -H "Authorization: Bearer $(cat "$1"/metrics-tokens/*)" "$address$3"
}
