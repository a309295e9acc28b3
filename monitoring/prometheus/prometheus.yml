# How Prometheus reads nodes whose ports are those of Fabric's own samples, with client certificates.
# `carecord network up` writes a file like this one, with the ports it chose and a metrics token, into the
# network's folder: use that one if you have it.
#
# Dashboards made for Fabric group by `job` and expect these names. /metrics opens to client certificates of the node's
# own organisation alone, so each organisation is a job with files of its own. Our dashboard and alerts name a node by the label `node`.
# Critical alerts are raised for each value of the label `organisation`.

global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files:
  - alerts.yml

# Without an Alertmanager alerts are only shown at /alerts, and wake nobody.
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["localhost:9093"]

scrape_configs:
  - job_name: orderer
    scheme: https
    tls_config:
      ca_file: certificates/orderer/tls-ca.crt
      cert_file: certificates/orderer/client.crt
      key_file: certificates/orderer/client.key
    static_configs:
      - targets: ["localhost:9443"]
        labels: {node: orderer1}
      - targets: ["localhost:9453"]
        labels: {node: orderer2}
      - targets: ["localhost:9463"]
        labels: {node: orderer3}

  - job_name: peer0_org1
    scheme: https
    tls_config:
      ca_file: certificates/org1/tls-ca.crt
      cert_file: certificates/org1/client.crt
      key_file: certificates/org1/client.key
    static_configs:
      - targets: ["localhost:9444"]
        labels: {node: peer0-org1, organisation: org1}

  - job_name: peer0_org2
    scheme: https
    tls_config:
      ca_file: certificates/org2/tls-ca.crt
      cert_file: certificates/org2/client.crt
      key_file: certificates/org2/client.key
    static_configs:
      - targets: ["localhost:9445"]
        labels: {node: peer0-org2, organisation: org2}

  - job_name: peer0_org3
    scheme: https
    tls_config:
      ca_file: certificates/org3/tls-ca.crt
      cert_file: certificates/org3/client.crt
      key_file: certificates/org3/client.key
    static_configs:
      - targets: ["localhost:9446"]
        labels: {node: peer0-org3, organisation: org3}

  - job_name: peer0_org4
    scheme: https
    tls_config:
      ca_file: certificates/org4/tls-ca.crt
      cert_file: certificates/org4/client.crt
      key_file: certificates/org4/client.key
    static_configs:
      - targets: ["localhost:9447"]
        labels: {node: peer0-org4, organisation: org4}
