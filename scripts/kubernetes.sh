#!/usr/bin/env bash
# Prints a directory with kube-apiserver, etcd, kubectl and helm, for the check `helm`. Installs them from conda-forge once.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
prefix=$CARECORD_CACHE/kubernetes
if ! ls "$prefix"/bin/{kube-apiserver,etcd,kubectl,helm} &> /dev/null; then
  command -v micromamba > /dev/null || {
    echo "carecord: micromamba is missing. Install it, or put kube-apiserver, etcd, kubectl and helm into $prefix/bin" >&2
    exit 1
  }
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
    kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd >&2
fi
echo "$prefix/bin"
