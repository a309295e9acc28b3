#!/bin/bash
# shellcheck source-path=SCRIPTDIR
# Root rotation and recovery after expiry, with the cases that twelve-years does not have. Any command that fails ends the check.
. "$(dirname "$0")/common.sh"
. "$here/twelve-years/network.sh"
. "$here/twelve-years/roots.sh"
. "$here/root-rotation/directory.sh"
. "$here/root-rotation/hosts.sh"
. "$sources/scripts/env.sh"
with_node
days=0
echo "a letter" > letter.txt

# stores DIRECTORY USER: prints the id of a new record.
stores() {
  local record
  record=$(openssl rand -hex 16)
  on "$1" record add letter.txt --id "$record" --as "$2" >&2 && echo "$record"
}

# opens DIRECTORY USER RECORD
opens() { on "$1" record open "$3" --as "$2" | cmp - letter.txt; }

# has_only GENERATION DIRECTORY [EXCEPT]: every certificate in use comes from a root of that generation, and no other root key is left.
has_only() {
  { on "$2" cert check --within 0d -o json 2> /dev/null || true; } |
    jq -es --arg generation "$1" --arg except "${3:-^$}" 'first.certificates |
      map(select((.file | test($except)) or (.certificate.issuer | endswith($generation)) | not) | .file | stderr) == []'
  [ -z "$(find "$2" -name previous_sk -o -name next_sk -o -name rotation.json)" ]
}

parts=("$@")
(($#)) || parts=(one_directory several_hosts)
for part in "${parts[@]}"; do $part; done
echo "roots rotated and expired networks recovered: ${parts[*]//_/ }"
