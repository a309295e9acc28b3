# `promtool test rules alerts.days.test.yml`: faults that last for days. One step of the rules is an hour here, to keep that quick.

rule_files:
  - alerts.yml

evaluation_interval: 1h

tests:
  - name: a host with damage and an overdue backup is down for ten days
    interval: 1h
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x4 0x240}
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x4 0x240}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care"}', values: 1x4}
      - {series: 'carecord_damaged_logs{job="peer_a", node="peer", organisation="A"}', values: 1x4}
      - {series: 'carecord_backup_deadline_timestamp_seconds{job="peer_a", node="peer", organisation="A"}', values: 0x4}
      - {series: 'consensus_etcdraft_cluster_size{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 2x4}
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"} unless ALERTS{alertname="CarecordNodeDown"})
        eval_time: 4h
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}
      - expr: *firing
        eval_time: 2d
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}
      - expr: *firing
        eval_time: 10d
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing", alertname!="CarecordNodeDown"}[9d]) >= 9 * 24)
        eval_time: 10d
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}

  - name: Prometheus starts without any history while the only peer is down
    interval: 1h
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 0x72}
    promql_expr_test:
      - expr: *firing
        eval_time: 2h
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}
      - expr: *firing
        eval_time: 3d
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

  - name: Prometheus is down for three days, and returns while a damaged orderer is still down
    interval: 1h
    input_series:
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x4 0x4 _x72 0x30}
      - {series: 'carecord_damaged_logs{job="orderer", node="orderer", organisation="A"}', values: 1x4}
      - {series: 'carecord_backup_deadline_timestamp_seconds{job="orderer", node="orderer", organisation="A"}', values: 0x4}
    promql_expr_test:
      - expr: *firing
        eval_time: 2d
        exp_samples: []
      - expr: *firing
        eval_time: 4d
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}

  - name: a damaged node is removed from the configuration
    interval: 1h
    input_series:
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x4 0x4}
      - {series: 'carecord_damaged_logs{job="orderer", node="orderer", organisation="A"}', values: 1x4}
    promql_expr_test:
      - expr: *firing
        eval_time: 8h
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
      - expr: *firing
        eval_time: 12h
        exp_samples: []
