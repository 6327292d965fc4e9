# Prometheus for a centre. Put your coordinators' names under `targets`; docs/operating/monitor.md makes the two files.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: pariksha
    scheme: https
    tls_config: { ca_file: pariksha-ca.crt }
    # A token that reads only metrics: parikshactl token add prometheus --roles metrics --out pariksha.token
    authorization: { credentials_file: pariksha.token }
    static_configs:
      - targets: ["centre-1.example.org:7500", "centre-2.example.org:7500", "centre-3.example.org:7500"]
  # Portals are listed in a file of their own, so that a centre without one gets no alarm.
  - job_name: pariksha-portal
    file_sd_configs:
      - files: [portals.yml]
