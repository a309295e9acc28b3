# `promtool test rules alerts.test.yml`. Each case lists all that fires, so a further alert fails it too.

rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: one of three orderers gone
    interval: 1m
    input_series:
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_active_nodes{channel="care", node="o1"}', values: 3x5 2x85}
      - {series: 'participation_consensus_relation{channel="care", node="o1"}', values: 1x90}
      - {series: 'participation_status{channel="care", node="o1"}', values: 1x90}
      - {series: 'up{job="orderer", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x90}
      - {series: 'up{job="orderer", node="o2"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o2"}', values: 0x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o2"}', values: 3x90}
      - {series: 'up{job="orderer", node="o3"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o3"}', values: 0x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o3"}', values: 3x5 stale}
      - {series: 'cluster_comm_msg_dropped_count{channel="care", node="o1", host="o3"}', values: 0x5 0+60x85}
    promql_expr_test:
      - expr: &firing count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o3"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererQuorumAtRisk"}'}

  - name: two gone, so nothing is at risk any more
    interval: 1m
    input_series:
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_active_nodes{channel="care", node="o1"}', values: 3x5 1x85}
      - {series: 'participation_consensus_relation{channel="care", node="o1"}', values: 1x90}
      - {series: 'participation_status{channel="care", node="o1"}', values: 1x90}
      - {series: 'up{job="orderer", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o1"}', values: 0x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x90}
      - {series: 'up{job="orderer", node="o2"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o2"}', values: 1x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o2"}', values: 3x5 stale}
      - {series: 'up{job="orderer", node="o3"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o3"}', values: 0x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o3"}', values: 3x5 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o2"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o3"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}

  - name: all three gone, for more than an hour
    interval: 1m
    input_series:
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x5 stale}
      - {series: 'carecord_raft_has_leader{channel="care", node="o2"}', values: 1x5 stale}
      - {series: 'carecord_raft_has_leader{channel="care", node="o3"}', values: 1x5 stale}
      - {series: 'up{job="orderer", node="o1"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o1"}', values: 1x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x5 stale}
      - {series: 'up{job="orderer", node="o2"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o2"}', values: 0x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o2"}', values: 3x5 stale}
      - {series: 'up{job="orderer", node="o3"}', values: 1x5 0x85}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o3"}', values: 0x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o3"}', values: 3x5 stale}
      - {series: 'ledger_blockchain_height{channel="care", job="peer_a", node="a"}', values: 9x90}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o2"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o3"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o2"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o3"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}

  - name: one organisation scrapes its follower, while the others fail in turn
    interval: 1m
    input_series:
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x40 0x20}
      - {series: 'consensus_etcdraft_active_nodes{channel="care", node="o1"}', values: 3x20 2x19 1x20}
      - {series: 'participation_consensus_relation{channel="care", node="o1"}', values: 1x90}
      - {series: 'participation_status{channel="care", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o1"}', values: 0x90}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordOrdererQuorumAtRisk"}'}
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}

  - name: its own orderer is down, and the other two may still have a leader
    interval: 1m
    input_series:
      - {series: 'up{job="orderer", node="o1"}', values: 1x5 0x85}
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x5 stale}
      - {series: 'ledger_blockchain_height{channel="care", node="a"}', values: 9x90}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o1"}'}

  - name: its own orderer is down, and a circle needs both
    interval: 1m
    input_series:
      - {series: 'up{job="orderer", node="o1"}', values: 1x5 0x85}
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x5 stale}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 2x5 stale}
      - {series: 'ledger_blockchain_height{channel="care", node="a"}', values: 9x90}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}

  - name: an orderer without a vote knows no leader
    interval: 1m
    input_series:
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 0x20}
      - {series: 'participation_consensus_relation{channel="care", node="o1"}', values: 2x20}
      - {series: 'participation_status{channel="care", node="o1"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []

  - name: all three were down before Prometheus started
    interval: 1m
    input_series:
      - {series: 'up{job="orderer", node="o1"}', values: 0x20}
      - {series: 'up{job="orderer", node="o2"}', values: 0x20}
      - {series: 'up{job="orderer", node="o3"}', values: 0x20}
      - {series: 'ledger_blockchain_height{channel="care", node="a"}', values: 9x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o2"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o3"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}

  - name: portals and synchronisations
    interval: 1m
    input_series:
      - {series: 'up{job="portal", node="a"}', values: 0x140}
      - {series: 'carecord_service_healthy{node="b"}', values: 0x140}
      - {series: 'carecord_portal_requests_total{node="c", outcome="served"}', values: 0+90x140}
      - {series: 'carecord_portal_requests_total{node="c", outcome="failed"}', values: 0+10x140}
      - {series: 'carecord_sync_waiting_patients{node="d"}', values: 2x140}
      - {series: 'carecord_sync_round_start_timestamp_seconds{node="d"}', values: 0+60x140}
      - {series: 'carecord_sync_round_start_timestamp_seconds{node="e"}', values: 0x140}
    promql_expr_test:
      - expr: *firing
        eval_time: 130m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordServiceDown", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordServiceUnhealthy", node="b"}'}
          - {value: 1, labels: '{alertname="CarecordPortalRequestsFailing", node="c"}'}
          - {value: 1, labels: '{alertname="CarecordSyncPatientsWaiting", node="d"}'}
          - {value: 1, labels: '{alertname="CarecordSyncStalled", node="e"}'}

  - name: two orderers that lead, elections, and one that has halted
    interval: 1m
    input_series:
      - {series: 'up{job="orderer", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x90}
      - {series: 'up{job="orderer", node="o2"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o2"}', values: 1x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o2"}', values: 3x90}
      - {series: 'up{job="orderer", node="o3"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o3"}', values: 0x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o3"}', values: 3x90}
      - {series: 'consensus_etcdraft_leader_changes{channel="care", node="o1"}', values: 0+1x20}
      - {series: 'participation_status{channel="care", node="o3"}', values: 3x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordOrdererSplitLeader"}'}
          - {value: 1, labels: '{alertname="CarecordLeaderChurn", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordChannelParticipationFailed", node="o3"}'}

  - name: a bad minute fires nothing later, bad minutes do
    interval: 1m
    input_series:
      - {series: 'carecord_raft_has_leader{channel="care", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_active_nodes{channel="care", node="o1"}', values: 3x90}
      - {series: 'participation_consensus_relation{channel="care", node="o1"}', values: 1x90}
      - {series: 'participation_status{channel="care", node="o1"}', values: 1x90}
      - {series: 'up{job="orderer", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o1"}', values: 1x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o1"}', values: 3x90}
      - {series: 'up{job="orderer", node="o2"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o2"}', values: 0x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o2"}', values: 3x90}
      - {series: 'up{job="orderer", node="o3"}', values: 1x90}
      - {series: 'consensus_etcdraft_is_leader{channel="care", node="o3"}', values: 0x90}
      - {series: 'consensus_etcdraft_cluster_size{channel="care", node="o3"}', values: 3x90}
      - {series: 'consensus_etcdraft_proposal_failures{channel="care", node="o1"}', values: 0 0 9x18 9+9x20}
      - {series: 'cluster_comm_msg_dropped_count{channel="care", node="o2", host="o3"}', values: 0 0 9x18 9+9x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordProposalFailures", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordClusterMessagesDropped", node="o2"}'}

  - name: a peer that is scraped earlier, and one that stays behind
    interval: 1m
    input_series:
      - {series: 'ledger_blockchain_height{channel="care", job="orderer", node="o1"}', values: 200+1000x20}
      - {series: 'ledger_blockchain_height{channel="care", job="peer_a", node="a"}', values: 0+1000x20}
      - {series: 'ledger_blockchain_height{channel="care", job="peer_b", node="b"}', values: 200x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordLedgerHeightDiverged", node="b"}'}

  - name: accepted, but not committed
    interval: 1m
    input_series:
      - {series: 'broadcast_processed_count{channel="care", status="SUCCESS"}', values: 0+60x20}
      - {series: 'ledger_blockchain_height{channel="care", job="peer_a", node="a"}', values: 10x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordLedgerStalled"}'}

  - name: conflicts are not told twice
    interval: 1m
    input_series:
      - {series: 'carecord_transactions_total{channel="care", outcome="valid"}', values: 0+80x40}
      - {series: 'carecord_transactions_total{channel="care", outcome="conflict"}', values: 0+20x40}
      - {series: 'carecord_transactions_total{channel="care", outcome="invalid"}', values: 0x20 0+20x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordMvccConflictsHigh"}'}
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordMvccConflictsHigh"}'}
          - {value: 1, labels: '{alertname="CarecordInvalidTxRateHigh"}'}

  - name: a disk that is nearly full, one that fills, one that took a large file
    interval: 1m
    input_series:
      - {series: 'carecord_disk_free_bytes{node="a"}', values: 1400-1x90}
      - {series: 'carecord_disk_size_bytes{node="a"}', values: 10000x90}
      - {series: 'carecord_disk_free_bytes{node="b"}', values: 5000-5x90}
      - {series: 'carecord_disk_size_bytes{node="b"}', values: 10000x90}
      - {series: 'carecord_disk_free_bytes{node="c"}', values: 9000x30 3000x60}
      - {series: 'carecord_disk_size_bytes{node="c"}', values: 10000x90}
    promql_expr_test:
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDiskLow", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordDiskFullSoon", node="b"}'}

  - name: calls that are refused, and calls that fail
    interval: 1m
    input_series:
      - {series: 'carecord_calls_total{node="a", outcome="served"}', values: 0+100x20}
      - {series: 'carecord_calls_total{node="a", outcome="refused"}', values: 0+5x20}
      - {series: 'carecord_calls_total{node="a", outcome="failed"}', values: 0x20}
      - {series: 'carecord_calls_total{node="b", outcome="served"}', values: 0+100x20}
      - {series: 'carecord_calls_total{node="b", outcome="refused"}', values: 0x20}
      - {series: 'carecord_calls_total{node="b", outcome="failed"}', values: 0+10x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordCallsRefused", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordCallsFailing", node="b"}'}

  - name: people wait, and disks are slow
    interval: 1m
    input_series:
      - {series: 'carecord_tx_end_to_end_seconds_bucket{node="a", le="2"}', values: 0+50x20}
      - {series: 'carecord_tx_end_to_end_seconds_bucket{node="a", le="2.5"}', values: 0+100x20}
      - {series: 'carecord_tx_end_to_end_seconds_bucket{node="a", le="+Inf"}', values: 0+100x20}
      - {series: 'ledger_blockstorage_commit_time_bucket{job="peer_b", node="b", le="0.5"}', values: 0+50x20}
      - {series: 'ledger_blockstorage_commit_time_bucket{job="peer_b", node="b", le="0.75"}', values: 0+100x20}
      - {series: 'ledger_blockstorage_commit_time_bucket{job="peer_b", node="b", le="+Inf"}', values: 0+100x20}
      - {series: 'consensus_etcdraft_data_persist_duration_bucket{node="o1", le="0.5"}', values: 0+50x20}
      - {series: 'consensus_etcdraft_data_persist_duration_bucket{node="o1", le="0.75"}', values: 0+100x20}
      - {series: 'consensus_etcdraft_data_persist_duration_bucket{node="o1", le="+Inf"}', values: 0+100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordWaitingTooLong", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordBlockLogSlow", node="b"}'}
          - {value: 1, labels: '{alertname="CarecordRaftPersistSlow", node="o1"}'}

  - name: chaincode that fails once, and proposals that cannot be run
    interval: 1m
    input_series:
      - {series: 'chaincode_launch_failures{node="a"}', values: 0 0 1x20}
      - {series: 'endorser_proposal_simulation_failures{node="b"}', values: 0+10x20}
      - {series: 'endorser_proposals_received{node="b"}', values: 0+100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordChaincodeDown", node="a"}'}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordEndorsementFailures", node="b"}'}

  - name: an update that has not reached all
    interval: 1m
    input_series:
      - {series: 'carecord_build_info{node="a", version="1"}', values: 1x90}
      - {series: 'carecord_build_info{node="b", version="2"}', values: 1x90}
    promql_expr_test:
      - expr: *firing
        eval_time: 50m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordMixedVersions", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordMixedVersions", node="b"}'}

  - name: nodes in trouble
    interval: 1m
    input_series:
      - {series: 'carecord_reachable{node="a"}', values: 0x20}
      - {series: 'process_start_time_seconds{job="peer_b", node="b"}', values: 0+60x20}
      - {series: 'process_open_fds{node="c"}', values: 900x20}
      - {series: 'process_max_fds{node="c"}', values: 1000x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeUnreachable", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordNodeRestarting", node="b"}'}
          - {value: 1, labels: '{alertname="CarecordFilesExhausted", node="c"}'}

  - name: certificates that end in five and in twenty days, one that is refused, an old list
    interval: 1m
    input_series:
      - {series: 'carecord_certificate_not_after_timestamp_seconds{role="tls", subject="a"}', values: 432000x20}
      - {series: 'carecord_certificate_not_after_timestamp_seconds{role="tls", subject="b"}', values: 1728000x20}
      - {series: 'carecord_certificate_not_after_timestamp_seconds{role="ca", subject="r"}', values: 17280000x20}
      - {series: 'carecord_certificate_refused{node="c"}', values: 1x20}
      - {series: 'carecord_crl_next_update_timestamp_seconds{node="d"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordCertificateExpires7d"}'}
          - {value: 1, labels: '{alertname="CarecordCertificateExpires30d"}'}
          - {value: 1, labels: '{alertname="CarecordRootExpires"}'}
          - {value: 1, labels: '{alertname="CarecordCertificateRefused", node="c"}'}
          - {value: 1, labels: '{alertname="CarecordCrlStale", node="d"}'}

  - name: one of two nodes has lost its PKCS#11 token
    interval: 1m
    input_series:
      - {series: 'carecord_hsm_unavailable{node="a"}', values: 1x5}
      - {series: 'carecord_hsm_unavailable{node="b"}', values: 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordHsmUnavailable", node="a"}'}

  - name: a vault replica stays behind
    interval: 1m
    input_series:
      - {series: 'carecord_vault_replicas_behind{node="a"}', values: 1x20}
      - {series: 'carecord_vault_replicas_behind{node="b"}', values: 1x5 0x5 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordVaultReplicaBehind", node="a"}'}

  - name: a home channel keeps lagging
    interval: 1m
    input_series:
      - {series: 'carecord_home_channels_lagging{node="a"}', values: 1x20}
      - {series: 'carecord_home_channels_lagging{node="b"}', values: 1x5 0x5 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordHomeChannelLagging", node="a"}'}

  - name: records lack copies for over half an hour
    interval: 1m
    input_series:
      - {series: 'carecord_vault_short_contents{node="a"}', values: 3x130}
      - {series: 'carecord_vault_short_contents{node="b"}', values: 3x20 0x110}
    promql_expr_test:
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnderReplicated", node="a"}'}

  - name: a peer cannot open one of its ledgers
    interval: 1m
    input_series:
      - {series: 'ledger_blockchain_height{job="peer", node="a", channel="claims"}', values: 0x5}
      - {series: 'ledger_blockchain_height{job="peer", node="b", channel="care"}', values: 1x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordChannelNotServed", node="a"}'}

  - name: an alert names its node, by its address if it has no name
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", instance="a:9443", node="hospital-a"}', values: 0x5}
      - {series: 'up{job="peer_b", instance="b:9443"}', values: 0x5}
    alert_rule_test:
      - alertname: CarecordNodeDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: peer_a, instance: "a:9443", node: hospital-a}
            exp_annotations:
              summary: "hospital-a does not answer"
              description: "Look at the process and the end of its log."
              runbook_url: docs/operate/runbook.md#carecordnodedown
          - exp_labels: {severity: warning, job: peer_b, instance: "b:9443"}
            exp_annotations:
              summary: "b:9443 does not answer"
              description: "Look at the process and the end of its log."
              runbook_url: docs/operate/runbook.md#carecordnodedown

  - name: one witness is down at A, both at B, and C's only peer
    interval: 1m
    input_series:
      - {series: 'carecord_records_available{organisation="A", channel="a"}', values: 1x60}
      - {series: 'carecord_records_survive_failure{organisation="A", channel="a"}', values: 0x60}
      - {series: 'carecord_records_holders_down{organisation="A", channel="a"}', values: 1x60}
      - {series: 'carecord_records_available{organisation="A", channel="circle"}', values: 1x60}
      - {series: 'carecord_records_survive_failure{organisation="A", channel="circle"}', values: 0x60}
      - {series: 'carecord_records_holders_down{organisation="A", channel="circle"}', values: 0x60}
      - {series: 'up{organisation="A"}', values: 1x60}
      - {series: 'carecord_vault_short_records{organisation="A"}', values: 0x60}
      - {series: 'carecord_records_available{organisation="B", channel="b"}', values: 1x5 0x55}
      - {series: 'up{organisation="B"}', values: 1x60}
      - {series: 'carecord_vault_short_records{organisation="B"}', values: 0x60}
      - {series: 'carecord_records_available{organisation="C", channel="c", node="peer"}', values: 1x5 stale}
      - {series: 'carecord_vault_short_records{organisation="C", node="peer"}', values: 0x5 stale}
      - {series: 'up{organisation="C", node="peer"}', values: 1x5 0x55}
      - {series: 'up{organisation="C", node="ca"}', values: 1x60}
    promql_expr_test:
      - expr: &by_channel count by (alertname, channel) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: *by_channel
        eval_time: 40m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsAtRisk", channel="a"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", channel="b"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", channel="c"}'}

  - name: damage that stays, damage that was repaired, missing key shares, and a late backup
    interval: 1m
    input_series:
      - {series: 'carecord_damaged_logs{node="a"}', values: 1x140}
      - {series: 'carecord_log_damage_timestamp_seconds{node="a"}', values: 7200x140}
      - {series: 'carecord_damaged_logs{node="b"}', values: 0x140}
      - {series: 'carecord_log_damage_timestamp_seconds{node="b"}', values: 7200x140}
      - {series: 'carecord_vault_damage_found_total{node="c"}', values: 0x120 1x20}
      - {series: 'carecord_vault_short_records{node="d"}', values: 3x140}
      - {series: 'carecord_backup_deadline_timestamp_seconds{organisation="E"}', values: 3600x140}
      - {series: 'carecord_backup_deadline_timestamp_seconds{organisation="F"}', values: 86400x140}
    promql_expr_test:
      - expr: *firing
        eval_time: 130m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged", node="a"}'}
          - {value: 1, labels: '{alertname="CarecordDamageFound", node="b"}'}
          - {value: 1, labels: '{alertname="CarecordDamageFound", node="c"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnderReplicated", node="d"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}
