# Prometheus rules for a centre and its portals. docs/operating/monitor.md says what to do for each; tests/installed causes each.
groups:
  - name: pariksha
    rules:
      - alert: ParikshaAlive
        expr: vector(1)
        labels: { severity: none }
        annotations:
          summary: "Monitoring works. Call somebody when this alarm stops."
          runbook: docs/operating/monitor.md#parikshaalive
      - alert: ParikshaCoordinatorDown
        expr: up{job="pariksha"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          runbook: docs/operating/monitor.md#parikshacoordinatordown
      - alert: ParikshaNoLeader
        # The centre works if one coordinator knows a leader and reaches a majority. One that is cut off may still take itself for the leader.
        expr: absent(pariksha_coordinator_raft_has_leader == 1 and pariksha_coordinator_coordinators_silent * 2 < scalar(count(up{job="pariksha"})))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The centre takes no changes and no answers. Exams go on."
          runbook: docs/operating/monitor.md#parikshanoleader
      - alert: ParikshaCoordinatorLags
        expr: max by (coordinator) (pariksha_coordinator_raft_lag_seconds) >= 10
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Coordinator {{ $labels.coordinator }} is {{ $value }} seconds behind the others."
          runbook: docs/operating/monitor.md#parikshacoordinatorlags
      - alert: ParikshaCentreDiskLow
        expr: min by (coordinator) (pariksha_coordinator_disk_free_bytes) < 2 * 1024 ^ 3
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Coordinator {{ $labels.coordinator }} has less than 2 GiB free."
          runbook: docs/operating/monitor.md#parikshacentredisklow
      - alert: ParikshaBackupFails
        expr: max by (coordinator) (pariksha_coordinator_backup_failing) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The backup of coordinator {{ $labels.coordinator }} is behind, or cannot be relied on."
          runbook: docs/operating/monitor.md#parikshabackupfails
      - alert: ParikshaClockWrong
        expr: max(pariksha_coordinator_clocks_doubted) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A coordinator's clock contradicts the others."
          runbook: docs/operating/monitor.md#parikshaclockwrong
      - alert: ParikshaNodeSilent
        expr: 0 < min by (district) (pariksha_coordinator_district_nodes_cut) < max by (district) (pariksha_coordinator_district_nodes)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A node of {{ $labels.district }} is not heard, though another is."
          runbook: docs/operating/monitor.md#parikshanodesilent
      - alert: ParikshaDistrictSilent
        expr: 0 < min by (district) (pariksha_coordinator_district_nodes_cut) >= max by (district) (pariksha_coordinator_district_nodes)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No node of {{ $labels.district }} is heard."
          runbook: docs/operating/monitor.md#parikshadistrictsilent
      - alert: ParikshaNodeNotReady
        expr: max by (district) (pariksha_coordinator_district_nodes_not_ready) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "A node of {{ $labels.district }} cannot serve candidates."
          runbook: docs/operating/monitor.md#parikshanodenotready
      - alert: ParikshaDeliveryLags
        expr: min by (district) (pariksha_coordinator_district_lag_milliseconds) > 30000
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The centre may lack answers of {{ $labels.district }}."
          runbook: docs/operating/monitor.md#parikshadeliverylags
      - alert: ParikshaWebCertificateEnds
        expr: min by (node) (pariksha_coordinator_web_certificate_days) <= 14
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Browsers will warn of {{ $labels.node }} in {{ $value }} days."
          runbook: docs/operating/monitor.md#parikshawebcertificateends
      - alert: ParikshaCentreHasAlarms
        expr: max(pariksha_coordinator_alarms) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "parikshactl status lists {{ $value }} alarms."
          runbook: docs/operating/monitor.md#parikshacentrehasalarms
  # Each is one alert for the whole state, or one for each cause. tests/monitoring/venues.yml causes them.
  - name: pariksha-venues
    rules:
      - alert: ParikshaVenuesStopped
        expr: sum by (cause) (max by (district, cause) (pariksha_coordinator_district_venues_troubled{cause=~"cannot-begin|nobody-began|no-answers|cut-before-release|not-delivered"})) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Candidates cannot work at {{ $value }} exam centres: {{ $labels.cause }}."
          runbook: docs/operating/monitor.md#parikshavenuesstopped
      - alert: ParikshaVenuesSilent
        expr: sum(max by (district) (pariksha_coordinator_district_venues_troubled{cause="not-heard"})) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} exam centres are not heard during their sitting."
          runbook: docs/operating/monitor.md#parikshavenuessilent
      - alert: ParikshaVenuesJoinedLate
        expr: sum(max by (district) (pariksha_coordinator_district_venues_troubled{cause="joined-late"})) > 0
        labels: { severity: warning }
        annotations:
          summary: "At {{ $value }} exam centres a node joined after the paper was released."
          runbook: docs/operating/monitor.md#parikshavenuesjoinedlate
      - alert: ParikshaVenuesCertificatesEnd
        expr: sum(max by (district) (pariksha_coordinator_district_venues_lacking{cause="certificate"})) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "At {{ $value }} exam centres a certificate is missing, or ends within 14 days."
          runbook: docs/operating/monitor.md#parikshavenuescertificatesend
  - name: pariksha-portal
    rules:
      - alert: ParikshaPortalDown
        expr: up{job="pariksha-portal"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The portal {{ $labels.instance }} does not answer."
          runbook: docs/operating/monitor.md#parikshaportaldown
      - alert: ParikshaPortalDiskLow
        expr: pariksha_portal_disk_free_bytes < 2 * 1024 ^ 3 or pariksha_portal_disk_full == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The portal {{ $labels.instance }} is running out of disk."
          runbook: docs/operating/monitor.md#parikshaportaldisklow
      - alert: ParikshaPortalStorageFails
        expr: increase(pariksha_portal_storage_errors_total[10m]) > 0 or pariksha_portal_files_damaged > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The portal {{ $labels.instance }} cannot store objections, or has a damaged file."
          runbook: docs/operating/monitor.md#parikshaportalstoragefails
      - alert: ParikshaPortalOverloaded
        expr: rate(pariksha_portal_shed_total[1m]) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "The portal {{ $labels.instance }} turns visitors away."
          runbook: docs/operating/monitor.md#parikshaportaloverloaded
      - alert: ParikshaPortalCertificateEnds
        expr: pariksha_portal_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of the portal {{ $labels.instance }} ends within 14 days."
          runbook: docs/operating/monitor.md#parikshaportalcertificateends
