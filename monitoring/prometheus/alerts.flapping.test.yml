# Faults that come and go within seconds, at the real interval of ten seconds.

rule_files:
  - alerts.yml

evaluation_interval: 10s

tests:
  - name: a peer and a portal that work for ten seconds between their crashes page once, until they work again
    interval: 10s
    input_series:
      - {series: 'up{job="peer_a", organisation="A"}', values: &crashing 0x9 1 0x9 1 0x9 1 0x9 1 0x9 1 0x9 1x30}
      - {series: 'up{job="portal", organisation="B"}', values: *crashing}
    promql_expr_test:
      - expr: &pages_in_a_minute sum by (alertname) (count_over_time(ALERTS{alertstate="firing", severity="critical"}[55s]))
        eval_time: 3m
        exp_samples: &both
          - {value: 6, labels: '{alertname="CarecordRecordsUnavailable"}'}
          - {value: 6, labels: '{alertname="CarecordServiceDown"}'}
      - {expr: *pages_in_a_minute, eval_time: 4m, exp_samples: *both}
      - {expr: *pages_in_a_minute, eval_time: 11m, exp_samples: *both}
      - {expr: *pages_in_a_minute, eval_time: 13m, exp_samples: []}

  - name: an outage that ends before two minutes does not page afterwards
    interval: 10s
    input_series:
      - {series: 'up{job="peer_a", organisation="A"}', values: 1x5 0x10 1x30}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{severity="critical"}[10m])', eval_time: 7m, exp_samples: []}

  - name: short outages do not keep lost records from paging
    interval: 10s
    input_series:
      - {series: 'up{job="peer_a", organisation="A"}', values: 1x70}
      - {series: 'carecord_vault_unrepairable_records{job="peer_a", organisation="A"}', values: 3x70}
      - {series: 'carecord_records_available{job="peer_a", organisation="A", channel="care"}', values: 1x22 0 1x22 0 1x22}
    promql_expr_test:
      - expr: *pages_in_a_minute
        eval_time: 6m
        exp_samples: [{value: 6, labels: '{alertname="CarecordDataDamaged"}'}]
