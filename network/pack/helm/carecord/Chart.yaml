apiVersion: v2
name: carecord
description: One organisation's Carecord host, with its CA, peer, orderer and portal
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.25.0-0"
