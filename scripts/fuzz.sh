#!/usr/bin/env bash
# Fuzzes the named targets, or all, for MINUTES each (docs/internals/fuzzing.md). Every run adds a line to tests/fuzz/runs.tsv,
# and one without a finding renews its target's corpus.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
export LC_ALL=C PATH=$CARECORD_CACHE/tools/bin:$PATH
work=$CARECORD_CACHE/fuzz
fuzzers=tests/compat/fuzz
programs=$work/target/$(rustc --print host-tuple)/debug
limits=(-max_len=16384 -timeout=20 -rss_limit_mb=2048 -malloc_limit_mb=256)

# Snapshots and the CA write files for each input; in memory their syncs cost nothing.
scratch=$(mktemp -d -p /dev/shm 2> /dev/null || mktemp -d)
trap 'rm -rf "$scratch"' EXIT

build() {
  command -v cargo-fuzz > /dev/null ||
    cargo install --debug --locked cargo-fuzz@0.13.2 --root "$CARECORD_CACHE/tools" --target-dir "$work/install"
  CARGO_TARGET_DIR=$work/target cargo fuzz build --fuzz-dir "$fuzzers" --dev --sanitizer none "$target"
}

fuzzer() {
  TMPDIR=$scratch "$programs/$target" "${limits[@]}" -artifact_prefix="$work/findings/$target-" "$@"
}

fuzz() {
  local TIMEFORMAT='%R %U %S'
  { time CARECORD_FUZZ_SEEDS=$inputs fuzzer -max_total_time=$((${MINUTES:-10} * 60)) -len_control=20 \
    -entropic_scale_per_exec_time=1 -print_final_stats=1 "$inputs" > "$log" 2>&1; } 2> "$scratch/time"
}

record() {
  awk -v OFS='\t' -v target="$target" -v day="$(date -u +%F)" -v findings="$1" '
    NR == 1 { wall = int($1); processor = int($2 + $3) }
    $3 == "cov:" { edges = $4 }
    $1 == "stat::number_of_executed_units:" { executions = $2 }
    END { print target, day, wall, processor, executions + 0, edges + 0, findings }
  ' "$scratch/time" "$log" | tee -a tests/fuzz/runs.tsv
}

# The seeds, and few inputs that reach every edge that was reached; by size, so that like ones are compressed together.
keep() {
  local kept=$scratch/$target
  mkdir "$kept"
  fuzzer -set_cover_merge=1 -use_counters=0 "$kept" "$inputs" >> "$log" 2>&1
  cp "$inputs"/seed-* "$kept"
  ls -S "$kept" | tar -c -C "$kept" --owner=0 --group=0 --mtime=@0 -T - | gzip -9n > "$kept.tar.gz"
  mv "$kept.tar.gz" "$corpus"
}

status=0
for target in ${*:-$(basename -s .rs "$fuzzers"/src/bin/*.rs)}; do
  inputs=$work/inputs/$target log=$work/$target.log corpus=tests/fuzz/corpus/$target.tar.gz
  build
  mkdir -p "$inputs" "$work/findings"
  [ ! -f "$corpus" ] || tar -xmf "$corpus" -C "$inputs"
  if fuzz; then
    record 0
    keep
  else
    record 1
    echo "$target has a finding: see the end of $log, and its input in $work/findings" >&2
    status=1
  fi
done
exit "$status"
