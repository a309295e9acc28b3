#!/usr/bin/env bash
# `profile-fits.sh PROGRAM` fails if the PGO profile is stale for that server build. The compiler itself does not report this.
set -euo pipefail
program=$(realpath "$1")
cd "$(dirname "$0")/.."
. scripts/env.sh
profile=network/profile/$(rustc -vV | sed -n 's/^host: //p')
stale() { echo "$1: scripts/profile.sh makes a new one" && exit 1; }
# The symbols, in Rust's v0 mangling, of the functions that our crates define.
ours() { { grep -aoE '_R[A-Za-z]+(s[A-Za-z0-9]*_[A-Za-z]*)?Cs[A-Za-z0-9]+_[0-9]+carecord[A-Za-z0-9_]+' || true; } | sort -u; }
export LC_ALL=C

[ -f "$profile.gz" ] || stale "there is no PGO profile for this kind of machine"
profiled=$(gzip -dc "$profile.gz" | ours | wc -l)
# Nothing marks the end of a symbol in the profile, so the program's symbols are searched for in it.
found=$(gzip -dc "$profile.gz" | { grep -aoFf <(nm "$program" | ours) || true; } | sort -u | wc -l)
echo "the program has $found of the $profiled profiled functions"
record_is_for | cmp -s - "$profile.txt" || stale "the PGO profile was made with another compiler or other dependencies"
# Inlined functions are in no program, so even a new profile does not match fully.
[ $((2 * found)) -gt "$profiled" ] || stale "the PGO profile does not match the code"
