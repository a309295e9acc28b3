#!/usr/bin/env bash
# Prints a directory with kube-apiserver, etcd, kubectl and helm, for the check `helm`. Installs them from conda-forge once.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
prefix=$CARECORD_CACHE/kubernetes
if ! ls "$prefix"/bin/{kube-apiserver,etcd,kubectl,helm} &> /dev/null; then
  conda_install "$prefix" kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd
fi
echo "$prefix/bin"
