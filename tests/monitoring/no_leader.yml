# What ParikshaNoLeader makes of three coordinators' views. `tests/run check` gives it to `promtool test rules`.
rule_files: [../../deploy/monitoring/rules.yml]
tests:
  - name: all three are well
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="2"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="3"}', values: 0x2 }
    alert_rule_test: &quiet
      - { eval_time: 2m, alertname: ParikshaNoLeader, exp_alerts: [] }
  - name: one is cut off from the others, and knows no leader
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="3"}', values: 0x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="3"}', values: 2x2 }
    alert_rule_test: *quiet
  - name: the former leader is cut off, and does not know it
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 2x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="3"}', values: 1x2 }
    alert_rule_test: *quiet
  - name: one is down
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 0x2 }
    alert_rule_test: *quiet
  - name: two are down, and the third takes itself for the leader
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 2x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 0x2 }
    alert_rule_test: &fires
      - eval_time: 2m
        alertname: ParikshaNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The centre takes no changes and no answers. Exams go on.
              runbook: docs/operating/monitor.md#parikshanoleader
  - name: each is cut off from the others
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 2x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="2"}', values: 0x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="2"}', values: 2x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="3"}', values: 0x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="3"}', values: 2x2 }
    alert_rule_test: *fires
  - name: all reach each other, and elect nobody
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="1"}', values: 0x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="1"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="2"}', values: 0x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="2"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 1x2 }
      - { series: 'pariksha_coordinator_raft_has_leader{job="pariksha", instance="3"}', values: 0x2 }
      - { series: 'pariksha_coordinator_coordinators_silent{job="pariksha", instance="3"}', values: 0x2 }
    alert_rule_test: *fires
  - name: all are down
    interval: 1m
    input_series:
      - { series: 'up{job="pariksha", instance="1"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="2"}', values: 0x2 }
      - { series: 'up{job="pariksha", instance="3"}', values: 0x2 }
    alert_rule_test: *fires
