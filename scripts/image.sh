#!/usr/bin/env bash
# image.sh PROGRAM OUT.tar: an OCI image of a carecord that is built, made without a container engine and without being root.
# It holds the program, the libraries that it loads, the public CA roots and a user: no shell, no package manager.
set -euo pipefail
umask 022
program=$(realpath "$1") out=$(realpath "$2")
user=10001 home=/var/lib/carecord
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

install -D "$program" root/usr/bin/carecord
for library in $(ldd "$program" | grep -oE '/[^ ]+'); do
  install -D "$library" "root$library"
done
mkdir -p root/etc/ssl/certs root/proc root/dev "root$home"
# Mozilla's roots only: the build machine's own bundle may also trust private CAs.
awk 1 /usr/share/ca-certificates/mozilla/*.crt > root/etc/ssl/certs/ca-certificates.crt
install -d -m 1777 root/tmp
echo "carecord:x:$user:$user::$home:" > root/etc/passwd
echo "carecord:x:$user:" > root/etc/group
echo "hosts: files dns" > root/etc/nsswitch.conf
tar -C root --sort=name --numeric-owner --owner=0 --group=0 --exclude=".$home" -cf layer.tar .
tar -C root --numeric-owner --owner=$user --group=$user --mode=750 -rf layer.tar ".$home"

read -r _ version revision < <("$program" --version)
image=layout:$version
umoci init --layout layout
umoci new --image "$image"
umoci raw add-layer --image "$image" layer.tar
umoci config --image "$image" --config.user "$user:$user" --config.workingdir $home --config.volume $home \
  --config.entrypoint /usr/bin/carecord --config.env PATH=/usr/bin --config.env CARECORD_DIR=$home/host \
  --config.label "org.opencontainers.image.revision=${revision//[()]/}"
umoci gc --layout layout
tar -C layout -cf "$out" .
echo "$out"
