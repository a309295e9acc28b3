apiVersion: v2
name: carecord
description: One organisation's Carecord host, with its CA, peer, orderer and portal
type: application
version: 0.5.0-dev
appVersion: 0.5.0-dev
kubeVersion: ">=1.25.0-0"
