#!/bin/bash
# shellcheck source-path=SCRIPTDIR
# Signing keys of CAs and nodes in SoftHSM tokens. Any command that fails ends the check.
. "$(dirname "$0")/common.sh"
. "$here/twelve-years/network.sh"
. "$here/twelve-years/roots.sh"
. "$here/pkcs11/tokens.sh"
. "$here/pkcs11/hosts.sh"
days=0
echo "a letter" > letter.txt

# works DIRECTORY USER: stores a record and opens it.
works() {
  local record
  record=$(openssl rand -hex 16)
  on "$1" record add letter.txt --id "$record" --as "$2" && on "$1" record open "$record" --as "$2" | cmp - letter.txt
}

# is_refused TEXT URI: no organisation is created, and no key is written in place of the token's.
is_refused() {
  CARECORD_PKCS11_TOKEN=$2 refused "$1" on Wrong org new Wrong --host 127.0.0.1 --one-machine --out wrong.descriptor
  [ -z "$(find Wrong -name '*_sk')" ]
}

bad_settings() {
  local good
  new_token spare
  good=$(uri spare)
  is_refused CR-CRT-004 ""
  is_refused "must not contain the PIN" "$good&pin-value=$PIN"
  is_refused "cannot load its library" "${good/libsofthsm2/missing}"
  is_refused "not present" "${good/token=spare/token=absent}"
  is_refused "cannot read its PIN" "$good.missing"
  echo mistyped > spare.pin
  is_refused "rejected the PIN" "$good"
}

standalone_ca() {
  local at=(--url 127.0.0.1:7954 --tls-ca alone/ca/tlsca-cert.pem) serving before
  local init=(carecord ca init --domain alone.example --passphrase-file passphrase)
  new_token alone
  with_token alone "${init[@]}" --home alone/ca --name root --address 127.0.0.1:7954
  carecord ca serve --config alone/ca/ca.toml &> alone/ca.log &
  serving=$!
  eventually carecord identity enroll admin "${at[@]}" --secret-file alone/ca/registrar.secret --out registrar
  carecord identity register node "${at[@]}" --registrar registrar --type peer --secret-out node.secret
  with_token alone carecord identity enroll node "${at[@]}" --secret-file node.secret --out alone/node
  before=$(cat alone/node/keystore/*)
  carecord identity reenroll "${at[@]}" --msp alone/node
  [ "$before" != "$(cat alone/node/keystore/*)" ]
  carecord identity register sub "${at[@]}" --registrar registrar --attr hf.IntermediateCA=true --secret-out sub.secret
  with_token alone "${init[@]}" --home alone/sub --name sub --parent 127.0.0.1:7954 \
    --parent-tls-ca alone/ca/tlsca-cert.pem --parent-id sub --parent-secret-file sub.secret
  openssl verify -CAfile alone/ca/ca-cert.pem alone/sub/ca-cert.pem alone/node/signcerts/cert.pem
  kill $serving
  has_keys_in_token alone alone 5
}

# An organisation without a CA process starts with key files, moves into a token, and recovers from expiry there.
migration() {
  local own
  new_token moved
  on net network up --demo --detach
  on net identity register alice
  own=$(dirname net/organizations/*/hospital-a*/ca)
  [ "$(signing_key_files "$own" | wc -l)" = 3 ]
  with_token moved on net cert renew --node hospital-a
  on net cert renew --node hospital-a
  [ "$(signing_key_files "$own" | wc -l)" = 2 ]
  with_token moved on net cert root add --org HospitalA
  on net cert root activate --org HospitalA
  on net cert root retire --org HospitalA
  on net cert revoke --user doctor-a
  refused "access denied" on net record list --as doctor-a
  on net network down
  advance 730
  on net cert recover
  on net network up --detach
  works net alice
  has_keys_in_token "$own" moved 3
  on net network down
}

openssl rand -hex 16 > passphrase
parts=("$@")
(($#)) || parts=(bad_settings standalone_ca three_hosts migration)
for part in "${parts[@]}"; do $part; done
echo "no signing key of a CA or node on disk: ${parts[*]}"
