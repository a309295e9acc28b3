#!/usr/bin/env bash
# Installs what the build needs and a bare Debian machine lacks; says in one line what it cannot install.
# `setup.sh test` adds Node, Python and jq, `setup.sh lint` the linters,
# `setup.sh acceptance` what drops packets, slows a disk, measures memory and makes clean roots, and a browser and its judges' Java. Both fetch Prometheus and promtool.
set -euo pipefail

if ! command -v cargo >/dev/null; then
  echo "carecord: Rust is missing; install the toolchain named in Cargo.toml (rust-version), then run this again" >&2
  exit 1
fi

needed=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$(dirname "$0")/../Cargo.toml")
found=$(rustc --version | cut -d' ' -f2)
if [ "$(printf '%s\n%s\n' "$needed" "$found" | sort -V | head -n 1)" != "$needed" ]; then
  echo "carecord: Rust $needed or newer is needed, $found is installed; update it, then run this again" >&2
  exit 1
fi

if [ "${1:-}" = lint ] && ! { cargo clippy --version && cargo fmt --version; } >/dev/null 2>&1; then
  rustup component add clippy rustfmt
fi

missing=()
command -v g++ >/dev/null || missing+=(g++)
command -v make >/dev/null || missing+=(make)
command -v pkg-config >/dev/null || missing+=(pkg-config)
dpkg -s libssl-dev >/dev/null 2>&1 || missing+=(libssl-dev)
# bindgen reads RocksDB's C header with libclang, any version
ls /usr/lib/*/libclang-[0-9]*.so* /usr/lib/llvm-*/lib/libclang*.so* 2>/dev/null | grep -qv cpp || missing+=(libclang1)
case ${1:-} in
  lint) tools=(shellcheck) ;;
  compat) tools=(jq) ;;
  image | dist) tools=(umoci ca-certificates) ;;
  acceptance) tools=(protobuf-compiler libprotobuf-dev nftables iproute2 ethtool time strace debootstrap umoci ca-certificates lintian openssl softhsm2 opensc curl unzip chromium firefox-esr default-jre-headless restic rclone systemd-container) ;;
  *) tools=() ;;
esac
for package in "${tools[@]}"; do
  dpkg -s "$package" >/dev/null 2>&1 || missing+=("$package")
done
fetch_nginx=false
fetch_prometheus=false
if [ "${1:-}" = test ] || [ "${1:-}" = acceptance ]; then
  . "$(dirname "$0")/env.sh"
  { command -v prometheus && command -v promtool; } >/dev/null || fetch_prometheus=true
  [ "$1" = test ] || PATH=$PATH:/usr/sbin:$CARECORD_CACHE/nginx/usr/sbin command -v nginx >/dev/null || fetch_nginx=true
  command -v jq >/dev/null || missing+=(jq)
fi
case ${1:-} in lint | test | acceptance | compat | dist)
  command -v npm >/dev/null || missing+=(npm)
  python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)
  ;;
esac
[ ${#missing[@]} -eq 0 ] && ! $fetch_prometheus && ! $fetch_nginx && exit 0

run=()
if [ "$(id -u)" -ne 0 ]; then
  command -v sudo >/dev/null || {
    echo "carecord: missing packages: ${missing[*]:-prometheus nginx}; install them as root, then run this again" >&2
    exit 1
  }
  run=(sudo)
fi
"${run[@]}" apt-get update -qq
# `unpack NAME PATTERN` unpacks the matching packages into the cache: installing them would start a server.
unpack() (
  echo "fetching $1 ..." >&2
  mkdir -p "$CARECORD_CACHE/$1"
  cd "$CARECORD_CACHE/$1"
  apt-cache pkgnames | grep -xE "$2" | xargs apt-get -qq -o APT::Sandbox::User="$(id -un)" download
  for package in *.deb; do dpkg --extract "$package" . && rm "$package"; done
)
# Newer releases have promtool in a package of its own.
if $fetch_prometheus; then unpack prometheus 'prometheus|promtool'; fi
if $fetch_nginx; then unpack nginx nginx; fi
[ ${#missing[@]} -eq 0 ] && exit 0
echo "installing ${missing[*]} ..." >&2
# Debian names libclang by its version: 14 is the one that is tried, else the newest that this release has.
libclang=libclang1-14
apt-cache show "$libclang" >/dev/null 2>&1 ||
  libclang=$(apt-cache search --names-only '^libclang1-[0-9]+$' | cut -d' ' -f1 | sort -V | tail -n 1)
missing=("${missing[@]/#libclang1/$libclang}")
"${run[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
