# Runs the fault case $0. The runner passes this text to `bash -c`.

# Prints the first of ten ports for one host. The range lies between the ports that networks choose and the ephemeral ones.
# The cases' own function picks at random, so two hosts that have not started yet can get the same ports.
ports() (
  local counter=$CARECORD_PORT_COUNTER.cases taken
  exec 9>>"$counter" && flock 9
  taken=$(<"$counter")
  echo $(((taken + 1) % 76)) >"$counter"
  echo $((32000 + 10 * taken))
)
readonly -f ports

# shellcheck source=/dev/null
. "$0"
