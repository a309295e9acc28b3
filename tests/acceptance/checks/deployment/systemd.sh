#!/usr/bin/env bash
# Three members, each a bare Debian root under its own systemd. The arguments are that root and the package.
# The containers share this script's network namespace, which has only a loopback interface.
set -Eeuo pipefail
trap 'echo "failed at line $LINENO: $BASH_COMMAND" >&2; for member in "${!LEADER[@]}"; do inside "$member" journalctl -u carecord -n 5 --no-pager >&2; done' ERR
here=$(dirname "$(realpath "$0")")
# shellcheck source=tests/acceptance/checks/deployment/consortium.sh
. "$here/consortium.sh"
declare -A NSPAWN LEADER
mkdir -p "$WORK/exchange"
cd "$WORK/exchange"
chmod 777 .
cp "$2" carecord.deb
ip link set lo up

eventually() {
  local deadline=$((SECONDS + 180))
  until "$@" &> last-try; do
    ((SECONDS < deadline)) || { tail last-try >&2; return 1; }
    sleep 1
  done
}
inside() { nsenter --target "${LEADER[$1]}" --all env -i -C /exchange PATH=/usr/sbin:/usr/bin "${@:2}"; }
on() { inside "$1" env CARECORD_DIR=/var/lib/carecord carecord "${@:2}"; }
has_booted() {
  LEADER[$1]=$(pgrep --parent "${NSPAWN[$1]}" --exact systemd)
  [[ $(inside "$1" systemctl is-system-running) =~ running|degraded ]]
}
boot() {
  systemd-nspawn --quiet --boot --register=no --keep-unit --console=passive --directory "$WORK/$1" --bind "$PWD:/exchange" &> "$WORK/$1.log" &
  NSPAWN[$1]=$!
  eventually has_booted "$1"
}
shut_down() { kill "${NSPAWN[$1]}" && wait "${NSPAWN[$1]}"; }
status() { { on HospitalA network status -o json 2> /dev/null || true; } | jq -rs "first | $1"; }
pid_of() { status "(.nodes + .services)[] | select(.name == \"$1\") | .pid"; }
works() {
  local member
  for member in "${MEMBERS[@]}"; do eventually on "$member" network status; done
  on HospitalA record open "$record" --out opened.txt --as nora
  cmp opened.txt consortium.toml
  store HospitalA opened.txt --as nora > /dev/null
  curl --fail --silent --noproxy '*' http://127.0.0.1:8080/api/network > /dev/null
}

consortium_file > consortium.toml <<END
downtime = true
[member.portal]
listen = "127.0.0.1:8080"
[backups]
to = "/srv/carecord-backups"
every = "12h"
keep = 2
END
for member in "${MEMBERS[@]}"; do
  cp -a "$1" "$WORK/$member"
  boot "$member"
  inside "$member" dpkg --install carecord.deb > /dev/null
done
touch words && chmod 666 words
apply_everywhere

inside HospitalA systemctl is-enabled --quiet carecord
inside HospitalA systemctl is-active --quiet carecord
inside HospitalA sh -c 'grep -q ENCRYPTED /var/lib/carecord/organizations/*/*/ca/*_sk'
inside HospitalA sh -c 'carecord backup verify /srv/carecord-backups/*'
on HospitalA identity register nora --role patient
record=$(store HospitalA consortium.toml --as nora)
works

for name in peer orderer ca portal-HospitalA downtime-reader; do
  killed=$(pid_of $name)
  inside HospitalA sh -c "kill -9 $killed"
  has_restarted() { [[ $(pid_of "$name") =~ ^[0-9]+$ && $(pid_of "$name") != "$killed" ]]; }
  eventually has_restarted
done
works

# A missing backup volume fails the backups, and not the nodes.
shut_down HospitalA
mv "$WORK/HospitalA/srv/carecord-backups" "$WORK/unmounted"
boot HospitalA
eventually store HospitalA consortium.toml --as nora
shut_down HospitalA
mv "$WORK/unmounted" "$WORK/HospitalA/srv/carecord-backups"
boot HospitalA
works

before=$(pid_of peer)
inside HospitalA dpkg --install carecord.deb > /dev/null
[ "$(pid_of peer)" = "$before" ]
inside HospitalA systemctl restart carecord
works
[ "$(inside HospitalA readlink "/proc/$(pid_of peer)/exe")" = /usr/bin/carecord ]

# A backup by the service itself, inside its sandbox. Then every host is restored, and only systemd starts it.
on HospitalA key rotate --as nora
for member in "${MEMBERS[@]}"; do
  inside "$member" sh -c 'cp /var/lib/carecord/consortium/backup*passphrase /srv/passphrase; chown carecord /srv/passphrase'
  on "$member" backup create --to /srv/carecord-backups --passphrase-file /srv/passphrase
done
for member in "${MEMBERS[@]}"; do inside "$member" systemctl stop carecord; done
for member in "${MEMBERS[@]}"; do
  inside "$member" find /var/lib/carecord -mindepth 1 -delete
  newest=$(inside "$member" carecord backup list --in /srv/carecord-backups -o json | jq -r '.backups[-1].folder')
  inside "$member" carecord backup restore --from "$newest" --to /var/lib/carecord --passphrase-file /srv/passphrase
  inside "$member" systemctl start --no-block carecord
done
works
for member in "${MEMBERS[@]}"; do shut_down "$member"; done
echo "2 commands from the package to a running member; it survived 5 killed processes, 2 reboots, an upgrade and the restore of all hosts"
