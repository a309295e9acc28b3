#!/usr/bin/env bash
# Checks the release workflow and the manual's example job with actionlint, which is installed from conda-forge.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
prefix=$CARECORD_CACHE/actionlint
[ -x "$prefix/bin/actionlint" ] || conda_install "$prefix" actionlint
"$prefix/bin/actionlint" .github/workflows/*.yml docs/guides/ci-job.yml
