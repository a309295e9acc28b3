# Who is told: `prometheus-alertmanager --config.file=alertmanager.yml`. The receivers are empty until you name your own.

route:
  receiver: working-hours
  group_by: [alertname, channel]
  routes:
    - matchers: ['severity="critical"']
      receiver: on-call
      # If one Prometheus scrapes several organisations, their common outage is one notification.
      group_by: [alertname]
      group_wait: 10s

# For example `email_configs`, `webhook_configs` or `pagerduty_configs`.
receivers:
  - name: working-hours
  - name: on-call
