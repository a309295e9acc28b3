#!/usr/bin/env bash
# Compares the public interfaces of the Rust crates and of the JavaScript and Python packages with those of each release.
# Usage: semver.sh [javascript] [python] [rust]   (default: all three)
# cargo-semver-checks does not compare type aliases, or the types of parameters and fields.
# With PLANTED=1, each release is given a name that the current code lacks, and each comparison must report that name.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/env.sh
releases=(543fc2c 145e6ad 6a5fa75 afdb3a80)
# The checked crates and their directories. A release is compared on those that it contains.
declare -A crates=(
  [carecord-chaincode]=chaincode
  [carecord-health]=chaincode/health
  [carecord-sdk]=sdk/rust
  [carecord-client]=sdk/client
  [carecord-systems]=sdk/systems
)
work=$CARECORD_CACHE/semver
quickly=(--config 'profile.dev.package."*".opt-level=0' --config profile.dev.debug=false --config profile.dev.incremental=false)
planted=${PLANTED:-}
[ "$planted" != 0 ] || planted=
planted_name=plantedName
status=0
export PATH=$CARECORD_CACHE/tools/bin:$PATH
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# compare LABEL COMMAND...: runs one comparison and prints its result.
compare() {
  local label=$1 output code=0
  output=$("${@:2}" 2>&1) || code=$?
  if [ -z "$planted" ] && [ "$code" -eq 0 ]; then
    echo "ok      $label"
  elif [ -n "$planted" ] && [ "$code" -ne 0 ] && [[ $output == *"$planted_name"* ]]; then
    echo "ok      $label: the planted break was reported"
  else
    printf 'FAILED  %s%s\n%s\n' "$label" "${planted:+: the planted break was not reported}" "$output" >&2
    status=1
  fi
}

# describe TREE OUT: writes rustdoc's JSON of the checked crates to OUT.
# cargo-semver-checks could do that itself, but it would build each crate separately and ignore Cargo.lock.
describe() {
  local crate packages=()
  for crate in "${!crates[@]}"; do
    [ ! -f "$1/${crates[$crate]}/Cargo.toml" ] || packages+=("--package=$crate")
  done
  # Each tree counts as a checkout of its own, so that cargo does not take one tree's crates for another's.
  CARECORD_CHECKOUT=$(realpath "$1") RUSTC_BOOTSTRAP=1 CARGO_TARGET_DIR=$work/target \
    RUSTDOCFLAGS='-Zunstable-options --output-format=json --document-private-items --document-hidden-items --cap-lints=allow' \
    cargo doc --quiet --locked --no-deps --lib --all-features "${packages[@]}" --manifest-path "$1/Cargo.toml" "${quickly[@]}"
  rm -rf "$2"
  mv "$work/target/doc" "$2"
}

# plant_in_rustdoc FILE: prints the JSON with the first public module or re-exported struct of the crate renamed.
plant_in_rustdoc() {
  jq --arg name "$planted_name" '
    . as $crate
    | first(.index["\(.root)"].inner.module.items[] | tostring
        | select($crate.index[.] | .visibility == "public" and (.inner.module or $crate.index["\(.inner.use.id)"].inner.struct))) as $id
    | .index[$id] |= if .inner.use then .inner.use.name = $name else .name = $name end' "$1"
}

# without_hsm_code FILE: prints the JSON of carecord-client without the variant Code::Hsm.
# 0.3.0 added that variant to an exhaustive enum, so no version of the enum equals both that of 0.2.0 and that of 0.3.0.
without_hsm_code() {
  jq --compact-output '
    [.index[] | select(.name == "Hsm" and .inner.variant) | .id] as $added
    | (.index[] | select(.name == "Code" and .inner.enum) | .inner.enum.variants) -= $added' "$1"
}

# Prints a short hash of its input, the compiler and the list of crates: all that a cached description depends on.
cache_key() { { cat && rustc --version && printf '%s\n' "${!crates[@]}" | sort; } | sha256sum | cut -c 1-12; }

check_rust() {
  local release current baseline file name compared
  command -v cargo-semver-checks >/dev/null || {
    echo "building cargo-semver-checks once ..." >&2
    cargo install --quiet --debug --locked "${quickly[@]}" cargo-semver-checks@0.51.0 \
      --root "$CARECORD_CACHE/tools" --target-dir "$work/install"
    rm -rf "$work/install"
  }
  current=$work/current-$({ git rev-parse 'HEAD^{tree}' && git diff HEAD && git ls-files -oz --exclude-standard | xargs -0r sha256sum; } | cache_key)
  if [ ! -d "$current" ]; then
    rm -rf "$work"/current-*
    describe . "$current"
  fi
  for release in "${releases[@]}"; do
    baseline=$work/$release-$(cache_key </dev/null)
    [ -d "$baseline" ] || describe "$scratch/$release" "$baseline"
    for file in "$baseline"/*.json; do
      name=$(basename "$file" .json)
      compared=$current/$name.json
      if [ "$name $release" = "carecord_client 145e6ad" ]; then
        without_hsm_code "$compared" >"$scratch/compared.json"
        compared=$scratch/compared.json
      fi
      if [ -n "$planted" ]; then
        plant_in_rustdoc "$file" >"$scratch/planted.json"
        file=$scratch/planted.json
      fi
      compare "Rust crate ${name//_/-} against $release" cargo semver-checks --release-type minor \
        --baseline-rustdoc "$file" --current-rustdoc "$compared"
    done
  done
}

check_javascript() {
  local release package
  for release in "${releases[@]}"; do
    package=$scratch/$release/sdk/javascript
    [ -d "$package" ] || continue
    [ -z "$planted" ] || echo "export const $planted_name = 1;" >>"$package/src/index.js"
    compare "JavaScript package against $release" scripts/javascript.sh compat "$package"
  done
}

check_python() {
  local release package
  for release in "${releases[@]}"; do
    package=$scratch/$release/sdk/python/carecord
    [ -d "$package" ] || continue
    [ -z "$planted" ] || echo "$planted_name = 1" >>"$package/model.py"
    compare "Python package against $release" python3 sdk/python/scripts/compat.py "$package" sdk/python/carecord
  done
}

for release in "${releases[@]}"; do
  git cat-file -e "$release^{commit}" 2>/dev/null || {
    echo "carecord: this clone lacks the released commit $release; run 'git fetch --unshallow'" >&2
    exit 1
  }
  mkdir "$scratch/$release"
  git archive "$release" | tar -x -C "$scratch/$release"
done

[ $# -gt 0 ] || set -- javascript python rust
for part in "$@"; do
  case $part in
    javascript) check_javascript ;;
    python) check_python ;;
    rust) check_rust ;;
    *) echo "carecord: there is no part '$part'; choose from javascript, python and rust" >&2 && exit 2 ;;
  esac
done
exit "$status"
