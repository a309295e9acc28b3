#!/usr/bin/env bash
# helm.sh TOOLS: installs the chart on a real API server with the manual's values.
# No kubelet runs, so the admitted pod's commands and probes run as local processes, with their paths moved below $WORK.
# shellcheck source=tests/acceptance/checks/deployment/common.sh
. "$(dirname "$0")/common.sh"
export PATH=$1:$PATH HOME=$WORK KUBECONFIG=$WORK/kubeconfig CARECORD_DIR=$WORK/var/lib/carecord/host
chart=$sources/network/pack/helm/carecord

start_api_server() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" > tokens.csv
  openssl genrsa -out accounts.key 2048
  etcd --data-dir etcd &> etcd.log &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=127.0.0.1 \
    --endpoint-reconciler-type=none --cert-dir=certificates --token-auth-file=tokens.csv --service-cluster-ip-range=10.0.0.0/24 \
    --service-account-issuer=check --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key &> api.log &
  kubectl config set-cluster check --server=https://127.0.0.1:6443 --certificate-authority=certificates/apiserver.crt
  kubectl config set-credentials admin --token="$token"
  kubectl config set-context check --cluster=check --user=admin --namespace=hospital
  kubectl config use-context check
  eventually kubectl get --raw /readyz
  kubectl create namespace hospital
  kubectl label namespace hospital pod-security.kubernetes.io/enforce=restricted
  kubectl create serviceaccount default
}

# Pod Security is enforced on pods only, so this submits the pod that the StatefulSet controller would create.
install() {
  helm upgrade --install ledger "$chart" --values "$WORK/values.yaml" "$@"
  kubectl get statefulset ledger -o json |
    jq '.spec.template * {apiVersion: "v1", kind: "Pod", metadata: {name: "ledger-0"}}
      | .spec.volumes += [{name: "data", persistentVolumeClaim: {claimName: "data-ledger-0"}}]' |
    kubectl create --dry-run=server -o json -f - > "$WORK/pod.json"
}

names() { jq -r ".spec.$1[] | select(.image | test(\"carecord\")) | .name" "$WORK/pod.json"; }
field() { jq -r "(.spec.initContainers + .spec.containers)[] | select(.name == \"$1\") | $2" "$WORK/pod.json"; }

# in_container NAME WORDS: replaces the shell with the command that the jq filter WORDS selects.
in_container() {
  local words
  mapfile -t words < <(field "$1" "(.env[] | .name + \"=\" + .value), $2" | sed "s|=/|=$WORK/|")
  exec env -i PATH="$PATH" "${words[@]}"
}

keep_running() {
  until [ -e "$WORK/deleted" ]; do
    in_container "$1" '"carecord", .args[]' >> "$WORK/$1.out" 2>> "$WORK/$1.err" &
    echo $! >> "$WORK/$1.started"
    wait $! || true
    sleep 1
  done
}

is_ready() { curl -fsS "http://127.0.0.1:$(field host '.readinessProbe.httpGet | "\(.port)\(.path)"')" > /dev/null; }
is_in_service() { [ "$(ps -o ppid= -p "$(reported "$1" pid)" | xargs)" = "$(tail -n 1 "$WORK/host.started")" ]; }

start_pod() {
  loops=()
  for name in $(names initContainers); do (in_container "$name" '"carecord", .args[]'); done
  for name in $(names containers); do
    keep_running "$name" &
    loops+=($!)
  done
  for name in ca peer orderer; do eventually is_in_service $name; done
}

delete_pod() {
  touch "$WORK/deleted"
  for name in $(names containers); do kill "$(tail -n 1 "$WORK/$name.started")"; done
  wait "${loops[@]}"
  rm "$WORK/deleted"
}

code_block kubernetes.md yaml > values.yaml
helm lint --strict "$chart" --values values.yaml
refused "organisation.name is required" helm template "$chart" --values values.yaml --set organisation.name=
refused "join the network" helm template "$chart" --values values.yaml --set portal.enabled=true
start_api_server
refused 'violates PodSecurity "restricted' install --set-json 'extraContainers=[{"name": "unconfined", "image": "busybox"}]'
install --set maintenance=true
install --set-json 'extraVolumes=[{"name": "backups", "emptyDir": {}}],extraVolumeMounts=[{"name": "backups", "mountPath": "/backups"}]'
[ "$(field host '.volumeMounts[-1].mountPath')" = /backups ]
install --set organisation.orderer=false,service.type=ClusterIP,caPassphraseSecret=ca
[ "$(field host '.resources.requests | .cpu + " " + .memory')" = "550m 603979776" ]

install
start_pod
join_network
for name in ca peer orderer; do is_in_service $name; done
delete_pod

code_block kubernetes.md yaml 2 >> values.yaml
install
mkdir -p etc/carecord
kubectl get secret ledger-portal -o json | jq -r '.data["portal.toml"] | @base64d' > etc/carecord/portal.toml
start_pod
eventually is_ready
eventually carecord network status
for name in ca peer orderer portal-HospitalA; do grep -q "^$name: .*INFO" host.out; done
kill -STOP "$(reported peer pid)"
is_ready
kubectl get service ledger-portal -o json | jq -e .spec.publishNotReadyAddresses
echo "$(kube-apiserver --version) admitted the pod under \"restricted\"; as a local process, its container joined a channel and served the portal"
