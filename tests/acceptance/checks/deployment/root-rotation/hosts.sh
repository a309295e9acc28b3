# Three members. The hospital has a second host, and doctors on their own machines.

copy_to_second_host() {
  local words
  words=$(on Hospital peer export --out hospital.peer -o json | jq -r .words)
  on Second peer add hospital.peer --host 127.0.0.1 --one-machine --first-port 7350 --words "$words" --timeout 120
}

# reports HOST LABELS: the expiry metric of the host's peer has such a series.
reports() { operations "$1" peer /metrics | grep "^carecord_certificate_not_after.*$2"; }

# The doctor is revoked during the overlap, while she has only a certificate from the old root.
dismiss() {
  on Hospital identity revoke "$(on Hospital cert root status -o json | jq -r '.pending[]' | grep '^zoe\.')" --ca Hospital --crl zoe.crl
  on Hospital cert revoke --crl zoe.crl --org Hospital
  refused "access denied" on Dismissed record list --as zoe
}

rotate_hospital() {
  refused "host that runs the CA" on Second cert root add
  on Hospital cert root add
  copy_to_second_host
  on Second cert root add
  on Tablet record list --as ida
  on Dismissed record list --as zoe
  eventually reports Clinic 'role="ca",subject="tlsca.hospital G2"'
  refused "may not have learnt" on Hospital cert root activate
  refused "there first" on Second cert root activate
  advance 1
  on Hospital cert root activate
  refused "the peer at" on Hospital cert root retire
  on Second cert root activate
  # This laptop has not been used since before the roots were added.
  on Laptop record list --as eve
  dismiss
  refused "(1 in all)" on Hospital cert root retire
  refused "must first approve" on Hospital cert root retire --force
  retire Hospital --force
  on Second cert root retire
}

# Only the doctor's own directory can use a second invitation, and only for a limited time.
invite_again() {
  local words
  refused "access denied" on Tablet record list --as ida
  refused "was revoked" on Hospital identity invite zoe --role practitioner --out zoe.invite
  refused "already registered" on Hospital identity invite ida --role patient --out ida.invite
  words=$(on Hospital identity invite ida --role practitioner --out ida.invite -o json | jq -r .words)
  refused "not in this directory" on Laptop identity accept ida.invite --words "$words"
  advance 2
  refused "the CA refused" on Tablet identity accept ida.invite --words "$words"
  invite ida Tablet
  on Tablet record list --as ida
}

several_hosts() {
  local record host
  set_up
  invite ida Tablet
  invite zoe Dismissed
  copy_to_second_host
  on Hospital identity register paul --role patient
  record=$(stores Hospital paul)
  eventually reports Hospital 'role="user",subject="admin"'
  curl -fsS --oauth2-bearer "$(cat Clinic/metrics-tokens/*)" "http://$(jq -r 'first.targets[0]' Clinic/services/*/*.json)/metrics" | grep '^carecord_certificate_not_after.*role="user"'

  rotate_hospital
  invite_again
  on Laptop record list --as eve
  for host in Hospital Second Laptop Tablet; do has_only G2 $host '/(Clinic|Insurer)\.tlsca'; done
  opens Hospital paul "$record"
  on Second network down
  on Hospital peer remove "$(jq -r '.nodes[0].address' Second/network.json)"
  create_circle

  on_all network down
  advance 4000
  refused "new invitation" on Laptop cert recover
  on_all cert recover
  on_all network up --detach
  for host in "${MEMBERS[@]}"; do on "$host" cert root add; done
  advance 1
  for host in "${MEMBERS[@]}"; do on "$host" cert root activate; done
  for host in "${MEMBERS[@]}"; do retire "$host"; done
  advance 30
  invite eve Laptop
  on Laptop record list --as eve
  opens Hospital paul "$record"
  stores Clinic nora
  curl -fsS "http://$PORTAL/healthz"
}
