# Two hospitals with home channels and an insurer, from a consortium file. Sourced after members.sh.
MEMBERS=(HospitalA HospitalB Insurer)
declare -A FIRST_PORT=([HospitalA]=7050 [HospitalB]=7150 [Insurer]=7250)

# consortium_file: prints the file. Standard input has further keys and tables of HospitalA.
consortium_file() {
  cat <<END
revision = 1
channel = "care"

[[member]]
name = "HospitalB"
kind = "hospital"
hosts = ["127.0.0.1:7150"]
orderer = true
witnesses = ["HospitalA", "Insurer"]

[[member]]
name = "Insurer"
kind = "insurer"
hosts = ["127.0.0.1:7250"]
orderer = true
circles = ["HospitalA"]

[[member]]
name = "HospitalA"
kind = "hospital"
hosts = ["127.0.0.1:7050"]
orderer = true
witnesses = ["HospitalB", "Insurer"]
$(cat)
END
}

# apply_everywhere OPTION...: each member's output has the words that the others need.
# shellcheck disable=SC2094,SC2120
apply_everywhere() {
  local member pid pids=()
  for member in "${MEMBERS[@]}"; do
    on "$member" consortium apply consortium.toml --host "127.0.0.1:${FIRST_PORT[$member]}" --yes --words-file words --timeout 200 "$@" >> words 2>&1 &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || { tail -n 20 words >&2; return 1; }; done
}

# id_of HOST USER
id_of() { on "$1" identity show "$2" -o json | jq -r .subject; }

# store HOST FILE OPTION...: prints the new record's id.
store() { on "$1" record add "$2" "${@:3}" -o json | jq -r .record.id; }
