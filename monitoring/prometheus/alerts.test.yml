# `promtool test rules alerts.test.yml`. Each case lists all that fires, so a further alert fails it too.
# Faults that last for days are in alerts.days.test.yml. Where no peer gives a verdict, a channel without a leader also pages.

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
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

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
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o1"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o2"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", node="o3"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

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
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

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

  - name: its own orderer is down, and the channel needs both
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
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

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
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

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
      - {series: 'carecord_feed_silent{node="f"}', values: 1x140}
      - {series: 'carecord_feed_silent{node="g"}', values: 0x140}
      - {series: 'carecord_feed_messages_total{node="f", outcome="repeated"}', values: 0+1x140}
      - {series: 'carecord_feed_messages_total{node="g", outcome="refused"}', values: 0+1x140}
    promql_expr_test:
      - expr: *firing
        eval_time: 130m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordServiceDown"}'}
          - {value: 1, labels: '{alertname="CarecordServiceUnhealthy"}'}
          - {value: 1, labels: '{alertname="CarecordPortalRequestsFailing", node="c"}'}
          - {value: 1, labels: '{alertname="CarecordSyncPatientsWaiting", node="d"}'}
          - {value: 1, labels: '{alertname="CarecordSyncStalled", node="e"}'}
          - {value: 1, labels: '{alertname="CarecordFeedSilent", node="f"}'}
          - {value: 1, labels: '{alertname="CarecordFeedMessagesUnused", node="g"}'}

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
      - {series: 'carecord_resource_usage_ratio{node="c", resource="descriptors"}', values: 0.9x20}
      - {series: 'carecord_resource_usage_ratio{node="d", resource="streams"}', values: 0.81x20}
      - {series: 'carecord_resource_usage_ratio{node="e", resource="tasks"}', values: 0.79x20}
      - {series: 'carecord_clock_offset_seconds{node="f"}', values: 61x20}
      - {series: 'carecord_clock_offset_seconds{node="g"}', values: -3600x20}
      - {series: 'carecord_clock_offset_seconds{node="h"}', values: -59x20}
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
          - {value: 1, labels: '{alertname="CarecordResourceNearLimit", node="d"}'}
          - {value: 1, labels: '{alertname="CarecordClockWrong", node="f"}'}
          - {value: 1, labels: '{alertname="CarecordClockWrong", node="g"}'}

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

  - name: one witness is down at A, both at B, C's only peer is down, D has a second peer, and E's peer accepts no client
    interval: 1m
    input_series:
      - {series: 'carecord_records_available{organisation="A", channel="a"}', values: 1x60}
      - {series: 'carecord_records_survive_failure{organisation="A", channel="a"}', values: 0x60}
      - {series: 'carecord_records_holders_down{organisation="A", channel="a"}', values: 1x60}
      - {series: 'carecord_records_available{organisation="A", channel="circle"}', values: 1x60}
      - {series: 'carecord_records_survive_failure{organisation="A", channel="circle"}', values: 0x60}
      - {series: 'carecord_records_holders_down{organisation="A", channel="circle"}', values: 0x60}
      - {series: 'carecord_records_available{organisation="B", channel="b"}', values: 1x5 0x55}
      - {series: 'carecord_records_available{organisation="C", channel="c", node="c"}', values: 1x5 stale}
      - {series: 'up{job="peer", organisation="C", node="c"}', values: 1x5 0x55}
      - {series: 'up{job="ca", organisation="C", node="ca"}', values: 1x60}
      - {series: 'up{job="peer", organisation="D", node="d1"}', values: 1x5 0x55}
      - {series: 'up{job="peer", organisation="D", node="d2"}', values: 1x60}
      - {series: 'up{job="peer", organisation="E", node="e"}', values: 1x60}
      - {series: 'carecord_reachable{job="peer", organisation="E", node="e"}', values: 1x5 0x55}
    promql_expr_test:
      - expr: &by_organisation count by (alertname, organisation) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: *by_organisation
        eval_time: 40m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsAtRisk", organisation="A"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="B"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="C"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", organisation="C"}'}
          - {value: 1, labels: '{alertname="CarecordNodeDown", organisation="D"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="E"}'}
          - {value: 1, labels: '{alertname="CarecordNodeUnreachable", organisation="E"}'}

  - name: a partition is one page, which names each channel of care
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x40}
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x40}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care"}', values: 1x2 0x19 1x17}
      - {series: 'carecord_raft_has_leader{job="orderer", node="orderer", organisation="A", channel="care"}', values: 1x2 0x19 1x17}
      - {series: 'participation_consensus_relation{job="orderer", node="orderer", organisation="A", channel="care"}', values: 1x40}
      - {series: 'participation_status{job="orderer", node="orderer", organisation="A", channel="care"}', values: 1x40}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care-home-1"}', values: 1x2 0x19 1x17}
      - {series: 'carecord_raft_has_leader{job="orderer", node="orderer", organisation="A", channel="care-home-1"}', values: 1x2 0x19 1x17}
      - {series: 'participation_consensus_relation{job="orderer", node="orderer", organisation="A", channel="care-home-1"}', values: 1x40}
      - {series: 'participation_status{job="orderer", node="orderer", organisation="A", channel="care-home-1"}', values: 1x40}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 1x2 0x19 1x17}
      - {series: 'carecord_raft_has_leader{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 1x2 0x19 1x17}
      - {series: 'participation_consensus_relation{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 1x40}
      - {series: 'participation_status{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 1x40}
      - {series: 'carecord_channel_info{job="peer_a", node="peer", organisation="A", channel="care-home-1", kind="home", description="the home channel of A"}', values: 1x40}
      - {series: 'carecord_channel_info{job="orderer", node="orderer", organisation="A", channel="care-home-1", kind="home", description="the home channel of A"}', values: 1x40}
      - {series: 'carecord_calls_total{job="peer_a", node="peer", organisation="A", outcome="failed"}', values: 0x2 0+60x19 1140x17}
      - {series: 'carecord_service_healthy{job="portal", node="portal", organisation="A"}', values: 1x1 0x22 1x15}
      - {series: 'up{job="sync", node="sync", organisation="A"}', values: 1x3 0x19 1x16}
      - {series: 'carecord_backup_deadline_timestamp_seconds{job="peer_a", node="peer", organisation="A"}', values: 600x23 90000x16}
    promql_expr_test:
      - expr: &pages count by (alertname, organisation) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}
      - expr: *pages
        eval_time: 30m
        exp_samples: []
      - expr: &ever_paged count by (alertname, organisation) (count_over_time(ALERTS{alertstate="firing", severity="critical"}[1h]))
        eval_time: 40m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}
    alert_rule_test:
      - alertname: CarecordRecordsUnavailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, organisation: A}
            exp_annotations:
              summary: "A cannot store or open records on channel care, on the home channel of A"
              description: "`carecord network status` gives the cause, and the warnings that fire beside this alert give details."
              runbook_url: docs/operate/runbook.md#carecordrecordsunavailable

  - name: the insurer's outage does not page the hospital
    interval: 1m
    input_series:
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care"}', values: 1x20}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 0x20}
      - {series: 'carecord_channel_info{job="peer_a", node="peer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef", kind="circle", description="the circle of A and Insurer"}', values: _x10 1x10}
      - {series: 'carecord_raft_has_leader{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 0x20}
      - {series: 'participation_consensus_relation{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 1x20}
      - {series: 'participation_status{job="orderer", node="orderer", organisation="A", channel="care-circle-0123456789abcdef0123456789abcdef"}', values: 1x20}
    promql_expr_test:
      - expr: *ever_paged
        eval_time: 20m
        exp_samples: []
      - expr: *by_organisation
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordClaimsUnavailable", organisation="A"}'}
          - {value: 1, labels: '{alertname="CarecordOrdererNoLeader"}'}
    alert_rule_test:
      - alertname: CarecordClaimsUnavailable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, organisation: A, channel: care-circle-0123456789abcdef0123456789abcdef}
            exp_annotations:
              summary: "A cannot submit or open claims on channel care-circle-0123456789abcdef0123456789abcdef"
              description: "Care is not affected. A circle needs both of its members."
              runbook_url: docs/operate/runbook.md#carecordclaimsunavailable
      - alertname: CarecordClaimsUnavailable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, organisation: A, channel: care-circle-0123456789abcdef0123456789abcdef}
            exp_annotations:
              summary: "A cannot submit or open claims on the circle of A and Insurer"
              description: "Care is not affected. A circle needs both of its members."
              runbook_url: docs/operate/runbook.md#carecordclaimsunavailable

  - name: a whole host fails, and its portal stays down afterwards
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x2 0x19 1x17}
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x2 0x19 1x17}
      - {series: 'up{job="portal", node="portal", organisation="A"}', values: 1x2 0x37}
      - {series: 'up{job="sync", node="sync", organisation="A"}', values: 1x2 0x37}
    promql_expr_test:
      - expr: *ever_paged
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}
      - expr: *pages
        eval_time: 30m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordServiceDown", organisation="A"}'}
    alert_rule_test:
      - alertname: CarecordServiceDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: critical, organisation: A, job: portal}
            exp_annotations:
              summary: "a service of A does not answer: portal sync"
              description: "Without the portal, browsers cannot reach the network. Without sync, charts become outdated."
              runbook_url: docs/operate/runbook.md#carecordservicedown

  - name: a stopped synchronisation does not hide the portal, and a later outage ends neither alert
    interval: 1m
    input_series:
      - {series: 'up{job="sync", node="sync", organisation="A"}', values: 0x30}
      - {series: 'up{job="portal", node="portal", organisation="A"}', values: 1x5 0x24}
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x15 0x14}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 25m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordServiceDown", job="sync"}'}
          - {value: 1, labels: '{alertname="CarecordServiceDown", job="portal"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable"}'}

  - name: a portal cannot send text messages
    interval: 1m
    input_series:
      - {series: 'carecord_service_healthy{job="portal", node="portal", organisation="A"}', values: 0x10}
    promql_expr_test:
      - expr: *pages
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordServiceUnhealthy", organisation="A"}'}
    alert_rule_test:
      - alertname: CarecordServiceUnhealthy
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, organisation: A, job: portal}
            exp_annotations:
              summary: "a service of A is running, but cannot do its work: portal"
              description: "`carecord network status` gives the reason. An unhealthy portal may not send emergency notifications."
              runbook_url: docs/operate/runbook.md#carecordserviceunhealthy

  - name: a restart of the portal does not end its page, a repair does, and the next fault waits again
    interval: 1m
    input_series:
      - {series: 'up{job="portal", node="portal", organisation="A"}', values: 1x9 0 1x29}
      - {series: 'carecord_service_healthy{job="portal", node="portal", organisation="A"}', values: 0x9 stale 1 0x7 1x4 0x15}
      - {series: 'process_start_time_seconds{job="portal", node="portal", organisation="A"}', values: 0x9 stale 650x29}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing", severity="critical"}[10m30s])
        eval_time: 18m
        exp_samples:
          - {value: 11, labels: '{alertname="CarecordServiceUnhealthy", alertstate="firing", severity="critical", organisation="A", job="portal"}'}
      - expr: *pages
        eval_time: 28m
        exp_samples: []
      - expr: *pages
        eval_time: 31m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordServiceUnhealthy", organisation="A"}'}

  - name: a service whose page has just ended does not page again during an outage of records
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x14 0x15}
      - {series: 'carecord_service_healthy{job="portal", node="portal", organisation="A"}', values: 0x9 1x4 0x15}
    promql_expr_test:
      - expr: *pages
        eval_time: 28m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}

  - name: the only peer is down, and its CA runs
    interval: 1m
    input_series:
      - {series: 'up{job="peer_peer", node="peer", organisation="A"}', values: 1x2 0x7}
      - {series: 'up{job="peer_ca", node="ca", organisation="A", component="ca"}', values: 1x10}
      - {series: 'carecord_reachable{job="peer_ca", node="ca", organisation="A", component="ca"}', values: 1x10}
    promql_expr_test:
      - expr: *pages
        eval_time: 6m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}

  - name: a vault with lost records restarts while another holder is down, and then they are acknowledged
    interval: 1m
    input_series:
      - {series: 'up{job="peer_peer", node="peer", organisation="A"}', values: 1x30}
      - {series: 'carecord_vault_unrepairable_records{job="peer_peer", node="peer", organisation="A"}', values: 3x9 0x20}
      - {series: 'carecord_vault_unchecked_channels{job="peer_peer", node="peer", organisation="A"}', values: 0x9 1x4 0x15}
      - {series: 'carecord_vault_short_records{job="peer_peer", node="peer", organisation="A"}', values: 3x9 0x4 3x9 0x5}
    promql_expr_test:
      - expr: *pages
        eval_time: 24m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged", organisation="A"}'}
      - expr: *pages
        eval_time: 27m
        exp_samples: []

  - name: a peer that restarts during an outage does not end the page
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x20}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care"}', values: 0x9 stale 0x9}
    promql_expr_test:
      - expr: *pages
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}
      - expr: *pages
        eval_time: 11m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordRecordsUnavailable", organisation="A"}'}

  - name: the only peer and the only orderer are down, and then the peer starts alone
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x1 0x7 1x10}
      - {series: 'process_start_time_seconds{job="peer_a", node="peer", organisation="A"}', values: _x10 590x10}
      - {series: 'carecord_records_available{job="peer_a", node="peer", organisation="A", channel="care"}', values: 1x1 stale _x8 0x9}
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x1 0x18}
      - {series: 'consensus_etcdraft_cluster_size{job="orderer", node="orderer", organisation="A", channel="care"}', values: 1x1 stale}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing", severity="critical"}[15m])
        eval_time: 20m30s
        exp_samples:
          - {value: 15, labels: '{alertname="CarecordRecordsUnavailable", alertstate="firing", organisation="A", severity="critical"}'}

  - name: one disk damages two nodes, and the page ends when both are repaired
    interval: 1m
    input_series:
      - {series: 'up{job="peer_a", node="peer", organisation="A"}', values: 1x10 0x9 1x20}
      - {series: 'up{job="peer_b", node="second", organisation="A"}', values: 1x40}
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x40}
      - {series: 'carecord_damaged_logs{job="orderer", node="orderer", organisation="A"}', values: 1x12 0x27}
      - {series: 'carecord_vault_unrepairable_records{job="peer_a", node="peer", organisation="A"}', values: 1x10 stale _x9 0 0 1x7 0x9}
      - {series: 'process_start_time_seconds{job="peer_a", node="peer", organisation="A"}', values: _x21 1250x19}
    promql_expr_test:
      - expr: *pages
        eval_time: 8m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged", organisation="A"}'}
      - expr: *pages
        eval_time: 18m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged", organisation="A"}'}
      - expr: *pages
        eval_time: 22m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged", organisation="A"}'}
      - expr: *pages
        eval_time: 25m
        exp_samples:
          - {value: 1, labels: '{alertname="CarecordDataDamaged", organisation="A"}'}
      - expr: *pages
        eval_time: 33m
        exp_samples: []
    alert_rule_test:
      - alertname: CarecordDataDamaged
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, organisation: A}
            exp_annotations:
              summary: "A has damaged or lost data that it cannot repair, at: orderer peer"
              description: "The node's log names the file or the record. The node may not start again."
              runbook_url: docs/operate/runbook.md#carecorddatadamaged

  - name: a node that repairs its damage by a restart pages nobody
    interval: 1m
    input_series:
      - {series: 'up{job="orderer", node="orderer", organisation="A"}', values: 1x20}
      - {series: 'carecord_damaged_logs{job="orderer", node="orderer", organisation="A"}', values: 0x4 1 0x14}
      - {series: 'process_start_time_seconds{job="orderer", node="orderer", organisation="A"}', values: 0x5 330x14}
    promql_expr_test:
      - expr: *ever_paged
        eval_time: 20m
        exp_samples: []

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
          - {value: 1, labels: '{alertname="CarecordDataDamaged"}'}
          - {value: 1, labels: '{alertname="CarecordDamageFound", node="b"}'}
          - {value: 1, labels: '{alertname="CarecordDamageFound", node="c"}'}
          - {value: 1, labels: '{alertname="CarecordRecordsUnderReplicated", node="d"}'}
          - {value: 1, labels: '{alertname="CarecordBackupOverdue"}'}
