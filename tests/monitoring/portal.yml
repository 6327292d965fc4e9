# Which alarms a portal's metrics raise. `tests/run check` gives it to `promtool test rules`.
rule_files: [../../deploy/monitoring/rules.yml]
evaluation_interval: 15s
tests:
  - name: a restart and one short rush raise nothing
    interval: 15s
    input_series:
      - { series: 'up{job="pariksha-portal", instance="p"}', values: 1x8 0 1x20 }
      - { series: 'pariksha_portal_shed_total{job="pariksha-portal", instance="p"}', values: 0x8 500x20 }
      - { series: 'pariksha_portal_storage_errors_total{job="pariksha-portal", instance="p"}', values: 3x8 0x20 }
      - { series: 'pariksha_portal_disk_free_bytes{job="pariksha-portal", instance="p"}', values: 9000000000x30 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 5m30s
        exp_samples: []
  - name: a portal that is down is not taken for a coordinator
    interval: 15s
    input_series:
      - { series: 'up{job="pariksha-portal", instance="p"}', values: 0x8 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="ParikshaPortalDown"}', value: 1 }
  - name: a reserve above 2 GiB is reached, and an objection was refused
    interval: 15s
    input_series:
      - { series: 'pariksha_portal_disk_free_bytes{job="pariksha-portal", instance="p"}', values: 3000000000x30 }
      - { series: 'pariksha_portal_disk_full{job="pariksha-portal", instance="p"}', values: 1x30 }
      - { series: 'pariksha_portal_storage_errors_total{job="pariksha-portal", instance="p"}', values: 0 1x30 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="ParikshaPortalDiskLow"}', value: 1 }
          - { labels: '{alertname="ParikshaPortalStorageFails"}', value: 1 }
  - name: a damaged file stays
    interval: 15s
    input_series:
      - { series: 'pariksha_portal_files_damaged{job="pariksha-portal", instance="p"}', values: 1x12 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="ParikshaPortalStorageFails"}', value: 1 }
  - name: visitors are turned away for minutes
    interval: 15s
    input_series:
      - { series: 'pariksha_portal_shed_total{job="pariksha-portal", instance="p"}', values: 0+10x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="ParikshaPortalOverloaded"}', value: 1 }
  - name: the certificate has ten days left
    interval: 15s
    input_series:
      - { series: 'pariksha_portal_certificate_expiry_timestamp_seconds{job="pariksha-portal", instance="p"}', values: 864000x250 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 61m
        exp_samples:
          - { labels: '{alertname="ParikshaPortalCertificateEnds"}', value: 1 }
  - name: the certificate has a month left
    interval: 15s
    input_series:
      - { series: 'pariksha_portal_certificate_expiry_timestamp_seconds{job="pariksha-portal", instance="p"}', values: 2592000x250 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", instance="p"})
        eval_time: 61m
        exp_samples: []
