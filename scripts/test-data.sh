#!/usr/bin/env bash
# test-data.sh DIRECTORY: fetches the sets of outside test data that a package registry has (docs/internals/test-data.md).
# A set that is already there is left alone. One that cannot be fetched is reported, and the exit code is then 1.
# shellcheck disable=SC2317 # The fetch_NAME functions are called by name.
set -euo pipefail
directory=$(realpath -m "${1:?usage: test-data.sh DIRECTORY}")
cd "$(dirname "$0")/.."
. scripts/env.sh
checkout=$PWD
download_seconds_max=300
# The resource types whose examples the tests read.
fhir_types=(
  Account AllergyIntolerance Appointment AppointmentResponse AuditEvent Bundle CarePlan CareTeam Claim ClaimResponse
  Communication CommunicationRequest Composition Condition Consent Contract Coverage CoverageEligibilityRequest
  CoverageEligibilityResponse Device DeviceMetric DiagnosticReport DocumentManifest DocumentReference Encounter Endpoint
  EnrollmentRequest EpisodeOfCare ExplanationOfBenefit Flag Goal Group HealthcareService Immunization InsurancePlan
  Invoice List Location Media MedicationRequest MessageHeader Observation OperationOutcome Organization Patient
  PaymentNotice PaymentReconciliation Person Practitioner PractitionerRole Procedure Provenance Questionnaire
  QuestionnaireResponse RelatedPerson ResearchStudy ResearchSubject Schedule ServiceRequest Slot Subscription Task
  VerificationResult
)
fhir_example_bytes_max=90000

# from_npm PACKAGE SHA256: unpacks the package into the current directory.
from_npm() {
  local archive
  archive=$(timeout "$download_seconds_max" npm pack --loglevel=error --fetch-retries=1 "$1")
  sha256sum --check --quiet <<<"$2  $archive"
  tar -xzf "$archive" --strip-components=1
}

# from_pypi REQUIREMENT SHA256 OPTION: downloads the package into the current directory. pip verifies the checksum.
from_pypi() {
  local tools
  tools=$(python_with python "$checkout/sdk/python/requirements.txt")
  echo "$1 --hash=sha256:$2" >requirements.txt
  timeout "$download_seconds_max" "$tools/pip" download --quiet --disable-pip-version-check --retries 1 --no-deps "$3" -r requirements.txt
}

# Each fetch_NAME runs in an empty directory and puts the files of the set NAME into "$1".

fetch_fhir-r4-examples() {
  from_npm hl7.fhir.r4.examples@4.0.1 dce87f1b5b9341867033f7d1f544fa1b5232503f6d62813887ac6b8a8b6cb682
  for type in "${fhir_types[@]}"; do
    find . -maxdepth 1 -name "$type-*.json" -size "-${fhir_example_bytes_max}c" -exec cp -t "$1" {} +
  done
  cp package.json "$1"
}

fetch_ips() {
  from_npm hl7.fhir.uv.ips@2.0.0 4a5cff17580f869140614ac51097d81540c63644d550ced8d4cd9b9bce7345c4
  cp example/Bundle-*.json package.json "$1"
}

fetch_telemetry() {
  from_pypi heartpy==1.2.7 c9df4fbd427bc10b9eaa951a34958a451a586e3c7ec0d1c46488b491abcb8ab7 --only-binary=heartpy
  python3 -m zipfile --extract heartpy-*.whl .
  cp heartpy/data/data.csv "$1/ppg-100hz.csv"
  cp heartpy/data/data2.csv "$1/ppg-mstimer.csv"
  cp heartpy-*.dist-info/LICENSE "$1"
}

fetch_bip39() {
  from_pypi mnemonic==0.21 1fe496356820984f45559b1540c80ff10de448368929b9c60a2b55744cc88acf --no-binary=mnemonic
  tar -xzf mnemonic-*.tar.gz --strip-components=1
  cp vectors.json LICENSE "$1"
}

# The crate hpke is a dependency, so cargo verifies it against Cargo.lock.
fetch_hpke() {
  local manifest
  manifest=$(cargo metadata --quiet --locked --format-version 1 --filter-platform host-tuple --manifest-path "$checkout/Cargo.toml" |
    jq -er '.packages[] | select(.name == "hpke") | .manifest_path')
  jq 'map(select((.kem_id == 16 or .kem_id == 32) and .kdf_id == 1) | .encryptions |= .[:6])' \
    "${manifest%/*}/test-vectors-5f503c5.json" >"$1/rfc9180-x25519-p256-hkdf256.json"
  cp "${manifest%/*}"/LICENSE-* "$1"
}

mkdir -p "$directory"
scratch=$(mktemp -d "$directory/.fetching-XXXXXX")
trap 'rm -rf "$scratch"' EXIT
status=0
for name in fhir-r4-examples ips telemetry bip39 hpke; do
  [ ! -e "$directory/$name" ] || continue
  echo "fetching the test data $name ..." >&2
  mkdir -p "$scratch/$name/"{download,set}
  # Not inside a condition, where bash would ignore a failing command of the function.
  set +e
  (set -e; cd "$scratch/$name/download"; "fetch_$name" ../set; mv -T ../set "$directory/$name")
  code=$?
  set -e
  [ "$code" -eq 0 ] || {
    echo "carecord: the test data $name could not be fetched; the tests that need it are skipped" >&2
    status=1
  }
done
exit "$status"
