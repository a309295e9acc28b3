# What someone should be woken for; `promtool test rules alerts.test.yml` tries it.
#
# A rule that waits (`for`) waits longer than the shortest window that it looks at: else one bad moment would fire it, and only when
# it is over. Each links to its section of the runbook, which `carecord explain NAME` prints.

groups:
  - name: carecord-nodes
    rules:
      - alert: CarecordNodeDown
        expr: up{job=~"orderer.*|peer.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} does not answer"
          description: "Look at the process and the end of its log."
          runbook_url: docs/operate/runbook.md#carecordnodedown

      - alert: CarecordNodeUnreachable
        expr: carecord_reachable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "new clients cannot connect to {{ or $labels.node $labels.instance }}"
          description: "Open connections go on. Its certificate has ended, or it has no place for another connection."
          runbook_url: docs/operate/runbook.md#carecordnodeunreachable

      - alert: CarecordNodeRestarting
        expr: changes(process_start_time_seconds{job=~"orderer.*|peer.*"}[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} starts again and again"
          description: "The last line of its log before each start says why it ended."
          runbook_url: docs/operate/runbook.md#carecordnoderestarting

      - alert: CarecordFilesExhausted
        expr: process_open_fds / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has opened {{ $value | humanizePercentage }} of the files it may"
          description: "At the limit it refuses connections."
          runbook_url: docs/operate/runbook.md#carecordfilesexhausted

      - alert: CarecordDiskLow
        expr: carecord_disk_free_bytes / carecord_disk_size_bytes < 0.15
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ or $labels.node $labels.instance }} has {{ $value | humanizePercentage }} left"
          description: "On a full disk the node ends."
          runbook_url: docs/operate/runbook.md#carecorddisklow

      # Both the hour and its last minutes: a large file that was written once is no trend.
      - alert: CarecordDiskFullSoon
        expr: |-
          predict_linear(carecord_disk_free_bytes[1h], 86400) < 0
          and predict_linear(carecord_disk_free_bytes[10m], 86400) < 0
          and carecord_disk_free_bytes / carecord_disk_size_bytes >= 0.15
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ or $labels.node $labels.instance }} will be full within a day"
          description: "It has been filling at that rate for a quarter of an hour."
          runbook_url: docs/operate/runbook.md#carecorddiskfullsoon

      - alert: CarecordMixedVersions
        expr: carecord_build_info and on () count(count by (version, revision) (carecord_build_info)) > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} runs {{ $labels.version }} ({{ $labels.revision }}), and other nodes do not"
          description: "An update has not reached all nodes for an hour."
          runbook_url: docs/operate/runbook.md#carecordmixedversions

  - name: carecord-clients
    rules:
      - alert: CarecordWaitingTooLong
        expr: |-
          histogram_quantile(0.95,
            sum by (le, node, instance, channel) (rate(carecord_tx_end_to_end_seconds_bucket[2m]))) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "clients of {{ or $labels.node $labels.instance }} wait {{ $value | humanizeDuration }} for a commit on channel {{ $labels.channel }}"
          description: "One in twenty waits that long or longer."
          runbook_url: docs/operate/runbook.md#carecordwaitingtoolong

      - alert: CarecordCallsRefused
        expr: |-
          sum by (node, instance) (rate(carecord_calls_total{outcome="refused"}[2m]))
          / sum by (node, instance) (rate(carecord_calls_total[2m])) > 0.01
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} turns {{ $value | humanizePercentage }} of its calls away"
          description: "It has more callers than places."
          runbook_url: docs/operate/runbook.md#carecordcallsrefused

      # While there is no leader, that is the alert.
      - alert: CarecordCallsFailing
        expr: |-
          sum by (node, instance) (rate(carecord_calls_total{outcome="failed"}[2m]))
          / sum by (node, instance) (rate(carecord_calls_total[2m])) > 0.05
          unless on () ALERTS{alertname="CarecordOrdererNoLeader"}
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ or $labels.node $labels.instance }} fail"
          description: "The node, or one that it needs, is unavailable or too slow."
          runbook_url: docs/operate/runbook.md#carecordcallsfailing

  - name: carecord-ordering
    rules:
      # Counts the nodes that tell of the channel: the leader alone knows consensus_etcdraft_active_nodes, and may be gone.
      - alert: CarecordOrdererQuorumAtRisk
        expr: |-
          count by (channel) (consensus_etcdraft_is_leader)
          == floor(max by (channel) (consensus_etcdraft_cluster_size) / 2) + 1
          and count by (channel) (consensus_etcdraft_is_leader)
          < max by (channel) (consensus_etcdraft_cluster_size)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "channel {{ $labels.channel }} has {{ $value }} orderers left and cannot lose another"
          description: "One more failure stops ordering."
          runbook_url: docs/operate/runbook.md#carecordordererquorumatrisk

      # What is dead exports nothing: so the channels of the last hour count, and with all orderers down those that peers know.
      - alert: CarecordOrdererNoLeader
        expr: |-
          (
            max by (channel) (last_over_time(consensus_etcdraft_cluster_size[1h]))
            or max by (channel) (ledger_blockchain_height) and on () max(up{job=~"orderer.*"}) == 0
          ) unless on (channel) sum by (channel) (consensus_etcdraft_is_leader) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "channel {{ $labels.channel }} has no leader"
          description: "Nothing is ordered. A majority of the orderers must be up and reach each other."
          runbook_url: docs/operate/runbook.md#carecordorderernoleader

      - alert: CarecordOrdererSplitLeader
        expr: sum by (channel) (consensus_etcdraft_is_leader) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "channel {{ $labels.channel }} has {{ $value }} leaders"
          description: "One of them is cut off, or belongs to another network."
          runbook_url: docs/operate/runbook.md#carecordorderersplitleader

      - alert: CarecordLeaderChurn
        expr: increase(consensus_etcdraft_leader_changes[15m]) >= 4
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} keeps seeing new leaders on channel {{ $labels.channel }}"
          description: "Each election holds transactions up for a second or two."
          runbook_url: docs/operate/runbook.md#carecordleaderchurn

      - alert: CarecordProposalFailures
        expr: |-
          rate(consensus_etcdraft_proposal_failures[2m]) > 0
          and on (channel) sum by (channel) (consensus_etcdraft_is_leader) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} fails to propose to channel {{ $labels.channel }}"
          description: "Clients get SERVICE_UNAVAILABLE and repeat."
          runbook_url: docs/operate/runbook.md#carecordproposalfailures

      - alert: CarecordRaftPersistSlow
        expr: |-
          histogram_quantile(0.99,
            sum by (le, node, instance) (rate(consensus_etcdraft_data_persist_duration_bucket[2m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} takes {{ $value | humanizeDuration }} to sync its log"
          description: "A slow disk slows every transaction of its channels."
          runbook_url: docs/operate/runbook.md#carecordraftpersistslow

      # Messages to an orderer that is down are dropped, too; that has its own alert.
      - alert: CarecordClusterMessagesDropped
        expr: |-
          rate(cluster_comm_msg_dropped_count[2m]) > 0
          and on (channel) count by (channel) (consensus_etcdraft_is_leader)
          >= max by (channel) (consensus_etcdraft_cluster_size)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} drops messages to {{ $labels.host }}"
          description: "Both run, and one does not hear the other."
          runbook_url: docs/operate/runbook.md#carecordclustermessagesdropped

      - alert: CarecordChannelParticipationFailed
        expr: participation_status == 3
        labels: {severity: critical}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has stopped serving channel {{ $labels.channel }}"
          description: "The other orderers go on as long as they are a majority."
          runbook_url: docs/operate/runbook.md#carecordchannelparticipationfailed

  - name: carecord-ledger
    rules:
      # Against the height of a minute ago, as nodes are scraped seconds apart.
      - alert: CarecordLedgerHeightDiverged
        expr: |-
          max by (channel) (ledger_blockchain_height offset 1m)
          - on (channel) group_right () ledger_blockchain_height > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} does not catch up on channel {{ $labels.channel }}"
          description: "It lacks {{ $value }} blocks that others had a minute ago."
          runbook_url: docs/operate/runbook.md#carecordledgerheightdiverged

      - alert: CarecordLedgerStalled
        expr: |-
          sum by (channel) (rate(broadcast_processed_count{status="SUCCESS"}[2m])) > 0
          and on (channel) max by (channel) (changes(ledger_blockchain_height{job=~"peer.*"}[2m])) == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "orderers accept transactions of channel {{ $labels.channel }}, but no peer commits a block"
          description: "No client learns what became of its transaction."
          runbook_url: docs/operate/runbook.md#carecordledgerstalled

      - alert: CarecordBlockLogSlow
        expr: |-
          histogram_quantile(0.99,
            sum by (le, node, instance) (rate(ledger_blockstorage_commit_time_bucket{job=~"peer.*"}[2m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} takes {{ $value | humanizeDuration }} to sync a block"
          description: "Its clients wait for each, and under load it falls behind."
          runbook_url: docs/operate/runbook.md#carecordblocklogslow

      - alert: CarecordInvalidTxRateHigh
        expr: |-
          sum by (channel) (rate(carecord_transactions_total{outcome="invalid"}[5m]))
          / sum by (channel) (rate(carecord_transactions_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the transactions of channel {{ $labels.channel }} are invalid"
          description: "They were ordered and do not count; conflicts are not among them."
          runbook_url: docs/operate/runbook.md#carecordinvalidtxratehigh

      - alert: CarecordMvccConflictsHigh
        expr: |-
          sum by (channel) (rate(carecord_transactions_total{outcome="conflict"}[5m]))
          / sum by (channel) (rate(carecord_transactions_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the transactions of channel {{ $labels.channel }} conflict"
          description: "Clients change the same keys at the same time."
          runbook_url: docs/operate/runbook.md#carecordmvccconflictshigh

      - alert: CarecordEndorsementFailures
        expr: |-
          sum by (node, instance) (rate(endorser_proposal_simulation_failures[2m]))
          / sum by (node, instance) (rate(endorser_proposals_received[2m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} cannot run {{ $value | humanizePercentage }} of the proposals"
          description: "A contract's refusals are not among them."
          runbook_url: docs/operate/runbook.md#carecordendorsementfailures

      - alert: CarecordChaincodeDown
        expr: increase(chaincode_launch_failures[5m]) > 0 or increase(chaincode_execute_timeouts[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "chaincode {{ $labels.chaincode }} does not run at {{ or $labels.node $labels.instance }}"
          description: "It could not be reached, or did not answer in time."
          runbook_url: docs/operate/runbook.md#carecordchaincodedown

  - name: carecord-certificates
    rules:
      - alert: CarecordCertificateExpires30d
        expr: min by (role, subject, msp) (carecord_certificate_not_after_timestamp_seconds) - time() < 30 * 86400 >= 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the {{ $labels.role }} certificate of {{ $labels.subject }} ends in {{ $value | humanizeDuration }}"
          description: "Nodes take new certificates while they run."
          runbook_url: docs/operate/runbook.md#carecordcertificateexpires30d

      - alert: CarecordCertificateExpires7d
        expr: min by (role, subject, msp) (carecord_certificate_not_after_timestamp_seconds) - time() < 7 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the {{ $labels.role }} certificate of {{ $labels.subject }} ends in {{ $value | humanizeDuration }}"
          description: "After that the node is refused, and does not start."
          runbook_url: docs/operate/runbook.md#carecordcertificateexpires7d

      - alert: CarecordCertificateRefused
        expr: carecord_certificate_refused == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "the {{ $labels.kind }} certificate in the files of {{ or $labels.node $labels.instance }} is not in force"
          description: "It goes on with the old one, and would not start again."
          runbook_url: docs/operate/runbook.md#carecordcertificaterefused

      - alert: CarecordCrlStale
        expr: carecord_crl_next_update_timestamp_seconds - time() < 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has a revocation list of {{ $labels.msp }} that is older than its CA promised"
          description: "Revocations made since then are not in force."
          runbook_url: docs/operate/runbook.md#carecordcrlstale
