#!/usr/bin/env bash
# Prints the directory of the CouchDB that rich queries are compared with. Installs it from conda-forge once.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
prefix=$CARECORD_CACHE/couchdb
if [ ! -x "$prefix/lib/couchdb/bin/couchdb" ]; then
  command -v micromamba > /dev/null || {
    echo "carecord: micromamba is missing. Install it, or put a CouchDB 3.3 release into $prefix/lib/couchdb" >&2
    exit 1
  }
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge couchdb=3.3.1 >&2
fi
echo "$prefix/lib/couchdb"
