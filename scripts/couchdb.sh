#!/usr/bin/env bash
# Prints the directory of the CouchDB that rich queries are compared with. Installs it from conda-forge once.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
prefix=$CARECORD_CACHE/couchdb
if [ ! -x "$prefix/lib/couchdb/bin/couchdb" ]; then
  conda_install "$prefix" couchdb=3.3.1
fi
echo "$prefix/lib/couchdb"
