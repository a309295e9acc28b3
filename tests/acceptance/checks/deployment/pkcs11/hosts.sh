# Three members, each with its own token. Only `org new` is told of the token.

new_member() {
  new_token "$1"
  with_token "$1" on "$1" org new "$1" --kind "$2" --host 127.0.0.1 --one-machine --first-port "$3" --orderer --out "$1.card"
}

# Each host has four keys: of its signing CA, its TLS CA, its peer and its orderer.
all_in_tokens() {
  local host
  for host in "${MEMBERS[@]}"; do has_keys_in_token "$host" "$host" 4; done
}

# reports_outage HOST 0|1
reports_outage() {
  local role
  for role in ca peer orderer; do operations "$1" $role /metrics | grep -x "carecord_hsm_unavailable $2" || return; done
}

leader() {
  local host
  for host in "${MEMBERS[@]}"; do
    if operations "$host" orderer /metrics | grep 'is_leader{channel="care"} 1' >&2; then echo "$host"; fi
  done
}

# The leader's host loses its token. The others go on, and its nodes recover without a restart.
outage() {
  local host pids patient=(Clinic nora)
  host=$(leader) pids=$(cat ./*/nodes/*/pid)
  [ "$host" != Clinic ] || patient=(Hospital paul)
  unplug "$host"
  works "${patient[@]}"
  eventually reports_outage "$host" 1
  operations "$host" peer /healthz | grep 'token does not sign'
  works "${patient[@]}"
  [ "$(leader)" != "$host" ]
  refused CR-CRT-004 on "$host" cert renew --node peer
  refused CR-CRT-004 on "$host" cert root add
  echo mistyped > "$host.pin"
  plug_in "$host"
  eventually grep 'rejected the PIN' "$host/logs/peer.log"
  echo "$PIN" > "$host.pin"
  eventually reports_outage "$host" 0

  for host in "${MEMBERS[@]}"; do unplug "$host"; done
  for host in "${MEMBERS[@]}"; do eventually reports_outage "$host" 1; done
  refused "not sign" works Clinic nora
  for host in "${MEMBERS[@]}"; do plug_in "$host"; done
  for host in "${MEMBERS[@]}"; do eventually reports_outage "$host" 0; done
  works Clinic nora
  works Hospital paul
  [ "$pids" = "$(cat ./*/nodes/*/pid)" ]
}

renewal() {
  local msp=(Hospital/organizations/*/*/peers/peer.*/msp) key
  key=$(cat "${msp[0]}"/keystore/*)
  on Hospital cert renew --node peer
  [ "$key" != "$(cat "${msp[0]}"/keystore/*)" ]
  advance 340
  on_all cert renew --due
  on Laptop cert renew --due
  advance 40
  openssl x509 -checkend 0 -in "${msp[0]}"/signcerts/*
}

rotation() {
  rotate_roots
  on Laptop record list --as eve
  retire_roots
  openssl x509 -noout -issuer -in Hospital/organizations/*/*/peers/peer.*/msp/signcerts/* | grep G2
}

revocation() {
  local id
  id=$(on Hospital identity list --ca Hospital | grep -o 'eve\.[^ ]*' | sed -n 1p)
  on Hospital identity revoke "$id" --ca Hospital --crl eve.crl
  on Hospital cert revoke --crl eve.crl --org Hospital
  refused "access denied" on Laptop record list --as eve
}

further_host() {
  local words
  words=$(on Insurer peer export --out insurer.peer -o json | jq -r .words)
  on Second peer add insurer.peer --host 127.0.0.1 --one-machine --first-port 7350 --words "$words"
  has_keys_in_token Second Insurer 3
}

# Backups follow symbolic links, so these links would bring the PIN into them.
restore() {
  ln -s "$WORK/Hospital.pin" Hospital/
  ln -s "$WORK/Hospital.pin" Hospital/nodes/peer/data/
  on Hospital backup create --node peer --with-keys --to backups/node
  on Hospital backup create --to backups/host --passphrase-file passphrase
  has_no_pin backups
  on Hospital network down
  rm -r Hospital
  carecord backup restore --from backups/host/* --to Hospital --passphrase-file passphrase
  on Hospital network up --detach
}

three_hosts() {
  local step
  set_up
  on Hospital identity register paul --role patient
  for step in true outage renewal rotation revocation further_host restore; do
    $step
    works Hospital paul
    all_in_tokens
  done
  on_all network down
  on Second network down
}
