#!/usr/bin/env bash
# Runs the portal behind nginx, with the two configuration files of the manual.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=scripts/env.sh
. "$sources/scripts/env.sh"
with_node
# shellcheck source=tests/acceptance/checks/deployment/proxy.sh
. "$here/proxy.sh"
export CARECORD_DIR=$WORK/network

carecord network up --demo --detach --timeout 300
code_block reverse-proxy.md toml > portal.toml
carecord portal add HospitalA --config portal.toml
start_nginx "$(code_block reverse-proxy.md nginx)"

carecord portal verify $url --ca portal.crt
refused 403 fetch -H 'Host: localhost' $url/api/outbox
bytes=$(NODE_EXTRA_CA_CERTS=portal.crt node "$here/nginx-patient.js" $url)
carecord network down
refused 502 fetch -d '{}' $url/links/secret-of-a-link
refused "" grep secret-of-a-link access.log error.log
echo "behind $(nginx -v 2>&1 | cut -d ' ' -f 3), the pages are unchanged, and a new patient stored and opened $((bytes >> 20)) MiB"
