# Alert rules. `promtool test rules alerts.test.yml` tests them, and `carecord explain NAME` prints an alert's section of the runbook.
#
# Only the group carecord-pages is critical: care is affected, or data is at risk. All other alerts are warnings (decision 97).
#
# A rule that waits (`for`) waits longer than the shortest window that it looks at. Otherwise one bad moment would fire it, and only
# when it is over. The rules hold whether Prometheus scrapes all nodes of a channel or only those of one organisation.
#
# Summaries look a channel's description up in carecord_channel_info. A join would change an alert's labels whenever that metric
# comes or goes, and the alert would resolve and fire again.

groups:
  # One cause raises one page for each organisation. These alerts therefore have no label for the channel or the node, and the last
  # four do not begin during an outage of records, which may be their cause. One that fires already goes on.
  #
  # They wait through recorded series, and not with `for`. Prometheus forgets a short `for` when it restarts, and the page would resolve.
  - name: carecord-pages
    rules:
      # One of three signs: the peers' verdict; ordering has stopped, and no peer gives a verdict; or no peer accepts clients.
      # A circle carries claims, not care. Its name identifies it where the nodes export no description.
      - record: carecord:care_unavailable
        expr: |-
          (
            max by (organisation, channel) (last_over_time(carecord_records_available{channel!~".+-circle-[0-9a-f]{32}"}[1m])) == 0
            or
              0 * max by (channel) (ALERTS{alertname="CarecordOrdererNoLeader", channel!~".+-circle-[0-9a-f]{32}"})
              unless on () (
                last_over_time(carecord_records_available[1m]) or max by (organisation) (up{job=~"peer.*", component!="ca"}) == 0)
          ) unless on (channel) carecord_channel_info{kind="circle"}
          or
            max by (organisation) (up{job=~"peer.*", component!="ca"} * (carecord_reachable or up)) == 0

      # A node that is down exports nothing, so the next three rules repeat their own last value. They write it again at each
      # evaluation, so the window limits only how long Prometheus itself may be down. A node finds its damage again after a start.
      # A vault finds a lost record again only when every holder answers. Until then it counts the record as short.
      - record: carecord:lost
        expr: |-
          carecord_vault_unrepairable_records > 0
          or last_over_time(carecord:lost[7d])
            and (up == 0 or carecord_vault_unchecked_channels > 0 or carecord_vault_short_records > 0 or carecord_vault_short_contents > 0)
          or 0 * carecord_vault_unrepairable_records

      - record: carecord:damaged
        expr: |-
          carecord_damaged_logs > 0 or carecord_vault_damaged_contents > 0 or carecord:lost > 0
          or last_over_time(carecord:damaged[7d]) and (up == 0 or time() - process_start_time_seconds < 120)
          or 0 * up

      - record: carecord:backup_deadline
        expr: |-
          max by (organisation) (carecord_backup_deadline_timestamp_seconds)
          or last_over_time(carecord:backup_deadline[7d]) and on (organisation) up

      # The five faults. A process that is down or has just started reports nothing, which does not end a page.
      - record: carecord:fault
        labels: {fault: records}
        expr: |-
          count by (organisation) (
            carecord:care_unavailable
            or last_over_time(carecord:page{fault="records"}[7d]) == 1
              and on (organisation) time() - process_start_time_seconds{job=~"peer.*", component!="ca"} < 120
              unless on (organisation) carecord_records_available)

      - record: carecord:fault
        labels: {fault: damage}
        expr: count by (organisation) (carecord:damaged > 0)

      - record: carecord:fault
        labels: {fault: backup}
        expr: time() - carecord:backup_deadline > 0

      # Portals and synchronisations are separate alerts, so that a stopped synchronisation cannot hide the failure of the portal.
      # If both stop together, the portal's alert stands for both.
      - record: carecord:fault
        labels: {fault: down}
        expr: |-
          count by (organisation, job) (
            up{job="portal"} == 0
            or up{job="sync"} == 0 unless on (organisation) up{job="portal"} == 0
            or up{job="sync"} == 0 and on (organisation, job) last_over_time(carecord:page{fault="down"}[7d]) == 1)

      - record: carecord:fault
        labels: {fault: unhealthy}
        expr: |-
          count by (organisation, job) (
            carecord_service_healthy == 0
            or last_over_time(carecord:page{fault="unhealthy"}[7d]) == 1
              and on (organisation, job) (up == 0 or time() - process_start_time_seconds < 120))

      # When a fault began, and 0 once it has been gone for a minute. A process that works for seconds between its crashes has one fault.
      # While an outage of records pages, the other faults do not count, unless they page already.
      - record: carecord:fault_since
        expr: |-
          (last_over_time(carecord:fault_since[7d]) > 0 or 0 * carecord:fault + time())
            and last_over_time(carecord:fault[59s])
            and (
              last_over_time(carecord:fault{fault="records"}[59s])
              or last_over_time(carecord:page[7d]) == 1
              or last_over_time(carecord:fault[59s]) unless on (organisation) (
                carecord:fault{fault="records"} and last_over_time(carecord:page[7d]) == 1))
          or 0 * (last_over_time(carecord:fault_since[7d]) > 0) and on () up

      # 1 if the same fault was there two or five minutes ago, and otherwise 0. It begins only at a moment when the fault shows.
      - record: carecord:page
        expr: |-
          (carecord:fault_since > 0) == bool (
            last_over_time(carecord:fault_since{fault=~"records|down"}[7d] offset 2m)
            or last_over_time(carecord:fault_since[7d] offset 5m))
            and (
              last_over_time(carecord:page[7d]) == 1
              or carecord:fault{fault="records"}
              or carecord:fault unless on (organisation) carecord:care_unavailable)
          or 0 * carecord:fault_since

      - alert: CarecordRecordsUnavailable
        expr: max without (fault) (carecord:page{fault="records"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ or $labels.organisation `the network` }} cannot store or open records{{ range $index, $found := printf `carecord:care_unavailable{organisation=%q, channel!=''}` $labels.organisation | query | sortByLabel `channel` }}{{ if $index }},{{ end }} on {{ with printf `carecord_channel_info{channel=%q}` $found.Labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $found.Labels.channel }}{{ end }}{{ end }}"
          description: "`carecord network status` gives the cause, and the warnings that fire beside this alert give details."
          runbook_url: docs/operate/runbook.md#carecordrecordsunavailable

      - alert: CarecordDataDamaged
        expr: max without (fault) (carecord:page{fault="damage"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ or $labels.organisation `the network` }} has damaged or lost data that it cannot repair, at:{{ range printf `carecord:damaged{organisation=%q} > 0` $labels.organisation | query | sortByLabel `node` }} {{ or .Labels.node .Labels.instance }}{{ end }}"
          description: "The node's log names the file or the record. The node may not start again."
          runbook_url: docs/operate/runbook.md#carecorddatadamaged

      - alert: CarecordBackupOverdue
        expr: max without (fault) (carecord:page{fault="backup"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "the backup of {{ $labels.organisation }}'s host is overdue"
          description: "Its keys and wallets have no other copy."
          runbook_url: docs/operate/runbook.md#carecordbackupoverdue

      - alert: CarecordServiceDown
        expr: max without (fault) (carecord:page{fault="down"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "a service of {{ or $labels.organisation `the network` }} does not answer:{{ range printf `up{organisation=%q, job=~'portal|sync'} == 0` $labels.organisation | query | sortByLabel `node` }} {{ or .Labels.node .Labels.instance }}{{ end }}"
          description: "Without the portal, browsers cannot reach the network. Without sync, charts become outdated."
          runbook_url: docs/operate/runbook.md#carecordservicedown

      - alert: CarecordServiceUnhealthy
        expr: max without (fault) (carecord:page{fault="unhealthy"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "a service of {{ or $labels.organisation `the network` }} is running, but cannot do its work:{{ range printf `carecord_service_healthy{organisation=%q, job=%q} == 0` $labels.organisation $labels.job | query | sortByLabel `node` }} {{ or .Labels.node .Labels.instance }}{{ end }}"
          description: "`carecord network status` gives the reason. An unhealthy portal may not send emergency notifications."
          runbook_url: docs/operate/runbook.md#carecordserviceunhealthy

  - name: carecord-records
    rules:
      - alert: CarecordClaimsUnavailable
        expr: |-
          max by (organisation, channel) (carecord_records_available) == 0
          unless on (organisation, channel) carecord:care_unavailable
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.organisation }} cannot submit or open claims on {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
          description: "Care is not affected. A circle needs both of its members."
          runbook_url: docs/operate/runbook.md#carecordclaimsunavailable

      - alert: CarecordRecordsAtRisk
        expr: |-
          max by (organisation, channel) (
            carecord_records_holders_down > 0 and carecord_records_available == 1 and carecord_records_survive_failure == 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.organisation }} cannot lose another key-share holder on {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
          description: "One more failure would stop records from opening."
          runbook_url: docs/operate/runbook.md#carecordrecordsatrisk

      - alert: CarecordRecordsUnderReplicated
        expr: carecord_vault_short_records > 0 or carecord_vault_short_contents > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} records of {{ or $labels.node $labels.instance }} have too few copies or key shares"
          description: "Other members' vaults are unreachable, or refuse the copies."
          runbook_url: docs/operate/runbook.md#carecordrecordsunderreplicated

      - alert: CarecordDamageFound
        expr: |-
          (time() - carecord_log_damage_timestamp_seconds < 3600 or increase(carecord_vault_damage_found_total[1h]) > 0)
          unless (carecord_damaged_logs > 0 or carecord_vault_damaged_contents > 0)
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has found damaged data in the last hour"
          description: "Its disk may be failing."
          runbook_url: docs/operate/runbook.md#carecorddamagefound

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
        labels: {severity: warning}
        annotations:
          summary: "new clients cannot connect to {{ or $labels.node $labels.instance }}"
          description: "Open connections go on. Its certificate has ended, or it has no place for another connection."
          runbook_url: docs/operate/runbook.md#carecordnodeunreachable

      - alert: CarecordNodeRestarting
        expr: changes(process_start_time_seconds{job=~"orderer.*|peer.*|portal|sync"}[15m]) > 2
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

      # CarecordFilesExhausted covers the descriptors.
      - alert: CarecordResourceNearLimit
        expr: |-
          carecord_resource_usage_ratio > 0.8
          unless (carecord_resource_usage_ratio{resource="descriptors"} and on (instance, node) process_open_fds / process_max_fds > 0.8)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} uses {{ $value | humanizePercentage }} of its limit of {{ $labels.resource }}"
          description: "At the limit it refuses further work."
          runbook_url: docs/operate/runbook.md#carecordresourcenearlimit

      # Nodes refuse requests whose time is 15 minutes off.
      - alert: CarecordClockWrong
        expr: abs(carecord_clock_offset_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ or $labels.node $labels.instance }} differs by {{ $value | humanizeDuration }} from the other members' clocks"
          description: "A client that is a minute ahead of the vaults opens no records. At 15 minutes, the other members refuse every request."
          runbook_url: docs/operate/runbook.md#carecordclockwrong

      - alert: CarecordDiskLow
        expr: carecord_disk_free_bytes / carecord_disk_size_bytes < 0.15
        for: 2m
        labels: {severity: warning}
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
          summary: "clients of {{ or $labels.node $labels.instance }} wait {{ $value | humanizeDuration }} for a commit on {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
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
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ or $labels.node $labels.instance }} fail"
          description: "The node, or one that it needs, is unavailable or too slow."
          runbook_url: docs/operate/runbook.md#carecordcallsfailing

  - name: carecord-services
    rules:
      - alert: CarecordPortalRequestsFailing
        expr: |-
          sum by (node, instance) (rate(carecord_portal_requests_total{outcome!="served"}[2m]))
          / sum by (node, instance) (rate(carecord_portal_requests_total[2m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ or $labels.node $labels.instance }} fail"
          description: "The portal is overloaded, or cannot reach a peer, its disk or its text message provider."
          runbook_url: docs/operate/runbook.md#carecordportalrequestsfailing

      - alert: CarecordSyncPatientsWaiting
        expr: carecord_sync_waiting_patients > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} cannot update the charts of {{ $value }} patients"
          description: "Its log lists each with the reason."
          runbook_url: docs/operate/runbook.md#carecordsyncpatientswaiting

      - alert: CarecordFeedSilent
        expr: carecord_feed_silent > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the HL7 v2 feed of {{ or $labels.node $labels.instance }} has fallen silent"
          description: "Charts lack whatever has happened since its last message."
          runbook_url: docs/operate/runbook.md#carecordfeedsilent

      - alert: CarecordFeedMessagesUnused
        expr: sum without (outcome) (increase(carecord_feed_messages_total{outcome=~"refused|unassigned"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "messages to {{ or $labels.node $labels.instance }} were refused, or name no patient"
          description: "They reach no chart. Its log has the reasons."
          runbook_url: docs/operate/runbook.md#carecordfeedmessagesunused

      - alert: CarecordVaultReplicaBehind
        expr: carecord_vault_replicas_behind > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a replica of the vault of {{ or $labels.node $labels.instance }} is not in sync"
          description: "The organisation has only one copy of its newest key shares."
          runbook_url: docs/operate/runbook.md#carecordvaultreplicabehind

      - alert: CarecordHomeChannelLagging
        expr: carecord_home_channels_lagging > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a home channel at {{ or $labels.node $labels.instance }} lags behind the main channel's membership"
          description: "New members and certificates from new roots are refused there, and a removed holder may still get its blocks."
          runbook_url: docs/operate/runbook.md#carecordhomechannellagging

      - alert: CarecordSyncStalled
        expr: time() - carecord_sync_round_start_timestamp_seconds > 2 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a round of {{ or $labels.node $labels.instance }} has been running for {{ $value | humanizeDuration }}"
          description: "Newer changes in the EHR wait until it ends."
          runbook_url: docs/operate/runbook.md#carecordsyncstalled

  - name: carecord-ordering
    rules:
      # Repeats its own last value while an orderer is down.
      - record: carecord:cluster_size
        expr: consensus_etcdraft_cluster_size or last_over_time(carecord:cluster_size[1d]) and on (instance, node) up == 0

      # Every orderer counts the consenters that it is connected to, whether it leads or follows.
      - alert: CarecordOrdererQuorumAtRisk
        expr: |-
          max by (channel) (consensus_etcdraft_active_nodes and carecord_raft_has_leader == 1)
          == floor(max by (channel) (consensus_etcdraft_cluster_size and carecord_raft_has_leader == 1) / 2) + 1
          < max by (channel) (consensus_etcdraft_cluster_size and carecord_raft_has_leader == 1)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }} has {{ $value }} orderers left and cannot lose another"
          description: "One more failure stops ordering."
          runbook_url: docs/operate/runbook.md#carecordordererquorumatrisk

      # One of three signs: a consenter reports no leader; the scraped orderers that are down are half of the channel's or more;
      # or the channel's size is unknown, and all of at least three scraped orderers are down.
      - alert: CarecordOrdererNoLeader
        expr: |-
          (
            max by (channel) (carecord_raft_has_leader and participation_consensus_relation == 1 and participation_status == 1)
            or
              2 * count by (channel) (carecord:cluster_size and on (instance, node) up == 0)
              >= max by (channel) (carecord:cluster_size)
            or
              max by (channel) (ledger_blockchain_height)
              and on () max(up{job=~"orderer.*"}) == 0 and on () count(up{job=~"orderer.*"}) >= 3
              unless on (channel) carecord:cluster_size
          ) unless on (channel) carecord_raft_has_leader == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }} has no leader"
          description: "No orderer that this Prometheus scrapes knows one. A majority of the orderers must be up and reach each other."
          runbook_url: docs/operate/runbook.md#carecordorderernoleader

      - alert: CarecordOrdererSplitLeader
        expr: sum by (channel) (consensus_etcdraft_is_leader) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }} has {{ $value }} leaders"
          description: "One of them is cut off, or belongs to another network."
          runbook_url: docs/operate/runbook.md#carecordorderersplitleader

      - alert: CarecordLeaderChurn
        expr: increase(consensus_etcdraft_leader_changes[15m]) >= 4
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} keeps seeing new leaders on {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
          description: "Each election holds transactions up for a second or two."
          runbook_url: docs/operate/runbook.md#carecordleaderchurn

      - alert: CarecordProposalFailures
        expr: |-
          rate(consensus_etcdraft_proposal_failures[2m]) > 0
          and on (channel) carecord_raft_has_leader == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} fails to propose to {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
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
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has stopped serving {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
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
          summary: "{{ or $labels.node $labels.instance }} does not catch up on {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
          description: "It lacks {{ $value }} blocks that others had a minute ago."
          runbook_url: docs/operate/runbook.md#carecordledgerheightdiverged

      - alert: CarecordChannelNotServed
        expr: ledger_blockchain_height{job=~"peer.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} cannot open its ledger of {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}"
          description: "It is running with its other channels."
          runbook_url: docs/operate/runbook.md#carecordchannelnotserved

      - alert: CarecordLedgerStalled
        expr: |-
          sum by (channel) (rate(broadcast_processed_count{status="SUCCESS"}[2m])) > 0
          and on (channel) max by (channel) (changes(ledger_blockchain_height{job=~"peer.*"}[2m])) == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "orderers accept transactions of {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }}, but no peer commits a block"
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
          summary: "{{ $value | humanizePercentage }} of the transactions of {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }} are invalid"
          description: "They were ordered and do not count; conflicts are not among them."
          runbook_url: docs/operate/runbook.md#carecordinvalidtxratehigh

      - alert: CarecordMvccConflictsHigh
        expr: |-
          sum by (channel) (rate(carecord_transactions_total{outcome="conflict"}[5m]))
          / sum by (channel) (rate(carecord_transactions_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the transactions of {{ with printf `carecord_channel_info{channel=%q}` $labels.channel | query }}{{ first . | label `description` }}{{ else }}channel {{ $labels.channel }}{{ end }} conflict"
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
      - alert: CarecordRootExpires
        expr: min by (subject, msp) (carecord_certificate_not_after_timestamp_seconds{role="ca"}) - time() < 365 * 86400 >= 30 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the CA certificate {{ $labels.subject }} expires in {{ $value | humanizeDuration }}"
          description: "A root rotation is manual, and takes weeks."
          runbook_url: docs/operate/runbook.md#carecordrootexpires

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
        labels: {severity: warning}
        annotations:
          summary: "the {{ $labels.role }} certificate of {{ $labels.subject }} ends in {{ $value | humanizeDuration }}"
          description: "After that the node is refused, and does not start."
          runbook_url: docs/operate/runbook.md#carecordcertificateexpires7d

      - alert: CarecordCertificateRefused
        expr: carecord_certificate_refused == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the {{ $labels.kind }} certificate in the files of {{ or $labels.node $labels.instance }} is not in force"
          description: "It goes on with the old one, and would not start again."
          runbook_url: docs/operate/runbook.md#carecordcertificaterefused

      - alert: CarecordHsmUnavailable
        expr: carecord_hsm_unavailable == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} cannot sign with its PKCS#11 token"
          description: "It cannot endorse, cut blocks or issue certificates until the token is back."
          runbook_url: docs/operate/runbook.md#carecordhsmunavailable

      - alert: CarecordCrlStale
        expr: carecord_crl_next_update_timestamp_seconds - time() < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.node $labels.instance }} has a revocation list of {{ $labels.msp }} that is older than its CA promised"
          description: "Revocations made since then are not in force."
          runbook_url: docs/operate/runbook.md#carecordcrlstale
