# docs/operate/kubernetes.md explains the installation.

image: "" # Required: your copy of the image that `make image` builds.
imagePullSecrets: []
toolsImage: busybox:1.37-musl # A statically linked BusyBox, for `kubectl cp` and for maintenance.

organisation:
  name: "" # Required, such as HospitalA.
  kind: hospital # hospital, insurer or research.
  host: "" # Required: the DNS name of the Service's address.
  orderer: true

# Creates the organisation's keys on an empty volume. Turn it off once the host has joined its network.
bootstrap: true
# Runs no node, only an idle container for commands that need stopped nodes.
maintenance: false
# A Secret with the key `passphrase`, under which the CA keys are encrypted.
caPassphraseSecret: ""

service:
  type: LoadBalancer
  sourceRanges: [] # Required for a LoadBalancer: the members' hosts and your own users.
  annotations: {}

storage:
  size: 50Gi
  className: ""

portal:
  enabled: false
  channel: care
  host: "" # The public DNS name.
  config: "" # Further lines of portal.toml, such as code_hook and [sms].
  envSecret: "" # A Secret with the variables that `config` refers to.
  ingress:
    enabled: true
    className: ""
    tlsSecret: ""
    annotations: {} # The controller must accept request bodies of 33 MiB.

# The container that runs the host gets the sum of its processes' resources.
resources:
  ca: { requests: { cpu: 50m, memory: 64Mi } }
  peer: { requests: { cpu: 500m, memory: 512Mi } }
  orderer: { requests: { cpu: 250m, memory: 256Mi } }
  portal: { requests: { cpu: 100m, memory: 384Mi } }
  tools: { requests: { cpu: 10m, memory: 16Mi } }

# Further containers, such as Prometheus or `carecord sync`, and their volumes.
extraContainers: []
extraVolumes: []
# Where Carecord's own containers mount such volumes, for example for scheduled backups.
extraVolumeMounts: []
nodeSelector: {}
tolerations: []
