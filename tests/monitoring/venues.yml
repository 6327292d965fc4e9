# Which alarms venues with their own nodes raise. `tests/run check` gives it to `promtool test rules`.
rule_files: [../../deploy/monitoring/rules.yml]
evaluation_interval: 1m
tests:
  - name: hundreds of venues raise one alert for each cause, and two coordinators do not count them twice
    interval: 1m
    input_series:
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="a", district="Latur", cause="not-heard"}', values: 14x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="b", district="Latur", cause="not-heard"}', values: 14x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="a", district="Beed", cause="not-heard"}', values: 186x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="b", district="Beed", cause="not-heard"}', values: 186x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="a", district="Gadchiroli", cause="cannot-begin"}', values: 1x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="b", district="Gadchiroli", cause="cannot-begin"}', values: 1x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="a", district="Kolhapur", cause="joined-late"}', values: 1x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="a", district="Sangli", cause="one-disk"}', values: 9x70 }
      - { series: 'pariksha_coordinator_district_venues_lacking{instance="a", district="Akola", cause="certificate"}', values: 2x70 }
    alert_rule_test:
      - eval_time: 3m
        alertname: ParikshaVenuesSilent
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 200 exam centres are not heard during their sitting.
              runbook: docs/operating/monitor.md#parikshavenuessilent
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS{alertstate="firing", alertname=~"ParikshaVenues.*"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="ParikshaVenuesStopped", cause="cannot-begin"}', value: 1 }
          - { labels: '{alertname="ParikshaVenuesSilent"}', value: 1 }
          - { labels: '{alertname="ParikshaVenuesJoinedLate"}', value: 1 }
          - { labels: '{alertname="ParikshaVenuesCertificatesEnd"}', value: 1 }
  - name: a district without nodes of its own, venues that are off between exams, and a short cut raise nothing
    interval: 1m
    input_series:
      - { series: 'pariksha_coordinator_district_nodes{instance="a", district="Latur"}', values: 0x70 }
      - { series: 'pariksha_coordinator_district_nodes_cut{instance="a", district="Latur"}', values: 0x70 }
      - { series: 'pariksha_coordinator_district_venues_lacking{instance="a", district="Latur", cause="not-heard"}', values: 24x70 }
      - { series: 'pariksha_coordinator_district_venues_troubled{instance="a", district="Latur", cause="not-heard"}', values: 3 3 stale }
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertstate="firing", alertname!~"ParikshaAlive|ParikshaNoLeader"}[65m]))
        eval_time: 65m
        exp_samples: []
