# One organisation's host as one pod: docs/operate/packages.md. Change the image, the ConfigMap and the source ranges;
# take --orderer out if the organisation does not order.
apiVersion: v1
kind: ConfigMap
metadata:
  name: carecord
data:
  NAME: HospitalA
  KIND: hospital
  HOST: ledger.hospital-a.example # the name of the Service's address in your DNS
---
apiVersion: v1
kind: Service
metadata:
  name: carecord
spec:
  type: LoadBalancer # as TCP: members know each other by their certificates
  externalTrafficPolicy: Local # nodes limit connections by the caller's address
  loadBalancerSourceRanges: [192.0.2.0/24] # change: the members' hosts, and your own people
  publishNotReadyAddresses: true # a host needs the others before it is ready
  selector:
    app.kubernetes.io/name: carecord
  ports:
    - { name: orderer, port: 7050 }
    - { name: peer, port: 7051 }
    - { name: cluster, port: 7052 }
    - { name: ca, port: 7054 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: carecord
spec:
  serviceName: carecord
  replicas: 1 # never more: a second one would be another organisation of the same name
  updateStrategy:
    type: OnDelete # only the members know when a host may be away
  selector:
    matchLabels:
      app.kubernetes.io/name: carecord
  template:
    metadata:
      labels:
        app.kubernetes.io/name: carecord
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      shareProcessNamespace: true # so that nodes which `kubectl exec` has started are reaped
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: keys # makes them at the first start, on the volume; later it only writes the card again
          image: &image carecord:0.3.0
          args: [org, new, $(NAME), --kind, $(KIND), --host, $(HOST), --orderer, --out, $(NAME).card]
          workingDir: /post
          envFrom:
            - configMapRef:
                name: carecord
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts: &volumes
            - { name: data, mountPath: /var/lib/carecord }
            - { name: post, mountPath: /post }
      containers:
        - name: nodes
          image: *image
          args: [network, up]
          workingDir: /post
          securityContext: *confined
          volumeMounts: *volumes
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          readinessProbe:
            tcpSocket: { port: 7051 }
        - name: post # for `kubectl cp`, which needs tar; it sees the files that travel, and no key
          image: busybox:1.37
          args: [sleep, infinity]
          securityContext: { runAsUser: 10002, allowPrivilegeEscalation: false }
          volumeMounts:
            - { name: post, mountPath: /post }
      volumes:
        - name: post
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 50Gi }
