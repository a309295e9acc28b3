# SoftHSM tokens in the check's directory. OpenSC's pkcs11-tool inspects them.
MODULE=/usr/lib/softhsm/libsofthsm2.so
PIN=$(openssl rand -hex 12)
export SOFTHSM2_CONF=$WORK/softhsm2.conf
unset CARECORD_PKCS11_TOKEN
mkdir tokens
echo "directories.tokendir = $WORK/tokens" > "$SOFTHSM2_CONF"

# new_token LABEL: its files are in tokens/LABEL.
new_token() {
  softhsm2-util --init-token --free --label "$1" --pin "$PIN" --so-pin "$PIN"
  mv tokens/*-*-* "tokens/$1"
  echo "$PIN" > "$1.pin"
}

uri() { echo "pkcs11:token=$1?module-path=$MODULE&pin-source=file:$WORK/$1.pin"; }

# with_token LABEL COMMAND...
with_token() { CARECORD_PKCS11_TOKEN=$(uri "$1") "${@:2}"; }

unplug() { mv "tokens/$1" "$1.unplugged"; }
plug_in() { mv "$1.unplugged" "tokens/$1"; }

# signing_key_files DIRECTORY: lists all private keys except those for TLS and those of users.
signing_key_files() {
  grep -rl 'PRIVATE KEY-----' "$1" | grep -vE '/tls/[a-z]+\.key$|/tls-key\.pem$|/users/|/registrar/' || true
}

has_no_pin() { ! grep -rlF "$PIN" "$@" >&2; }

# has_keys_in_token DIRECTORY LABEL COUNT: COUNT key files hold URIs. Every key of the token was generated in it, and cannot leave it.
has_keys_in_token() {
  signing_key_files "$1" | diff /dev/null - >&2
  [ "$(grep -rl "^pkcs11:token=$2;" "$1" | wc -l)" = "$3" ]
  pkcs11-tool --module $MODULE --token-label "$2" --login --pin "$PIN" --list-objects --type privkey > objects
  [ "$(sed -n 's/^ *Access: *//p' objects | sort -u)" = "sensitive, always sensitive, never extractable, local" ]
  has_no_pin "$1"
}
