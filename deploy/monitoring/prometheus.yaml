# An example configuration that scrapes three silos with an API key, and loads the alert rules.
# Create the key with: lockctl key new --role read --name prometheus
global:
  scrape_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: lockactors
    scheme: http # use https if the silos have Http:Tls:Certificate
    authorization:
      credentials_file: /etc/prometheus/lockactors.key # only the first line that 'lockctl key new' prints
    static_configs:
      - targets: ["silo-1:8080", "silo-2:8080", "silo-3:8080"]
