# Sourced by the scripts of the shipped builders.
set -eu
# Without a locale, Java 17 reads source files and encodes strings as ASCII.
export LANG="${LANG:-C.UTF-8}"

fail() {
  echo "$*" >&2
  exit 1
}

require() {
  command -v "$1" >/dev/null || fail "$1 is not installed on the peer's host, or is not in PATH ($PATH)"
}
