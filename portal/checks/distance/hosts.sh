#!/usr/bin/env bash
# hosts.sh ROUND_TRIP_MS COMMAND...: runs COMMAND on test host 4. `ip netns exec N` reaches host N of 1 to 4, at 10.77.0.N.
# No packet leaves the namespaces, and all their processes end with COMMAND.
set -euo pipefail
[ $$ = 1 ] || exec unshare --map-root-user --net --pid --kill-child --mount-proc "$0" "$@"
mount -t tmpfs none /run
ip netns add switch
ip link add trunk mtu 9000 up type veth peer name trunk mtu 9000 netns switch
ip address add 10.78.0.1/30 dev trunk
ip -n switch address add 10.78.0.2/30 dev trunk
ip -n switch link set trunk up
ip netns exec switch node "$(dirname "$0")/switch.js" 10.78.0.1 4789 4 $(($1 / 2)) &
for host in 1 2 3 4; do
  ip netns add $host
  ip link add line address 02:00:00:00:00:0$host mtu 1500 type vxlan id $host remote 10.78.0.2 dstport 4789 nolearning
  ethtool --offload line tx off >/dev/null
  ip link set line netns $host
  ip -n $host address add 10.77.0.$host/24 dev line
  for device in lo line; do ip -n $host link set $device up; done
done
ip netns exec 4 "${@:2}"
