# Adds Prometheus with alerts, and Jaeger for traces. `make stack-deploy` adds this file with OBSERVABILITY=true.
# Both have no login and no published port, and agents have no network with them.
version: '3.8'

services:
  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    command:
      [
        --config.file=/etc/prometheus/prometheus.yml,
        --storage.tsdb.path=/prometheus,
        --storage.tsdb.retention.time=15d,
      ]
    read_only: true
    cap_drop: [ALL]
    # docker-proxy and egress have no network with the other services.
    networks: [whoosh, docker, internet]
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
      - { source: alerts, target: /etc/prometheus/alerts.yml }
    secrets: [metrics_token]
    volumes: [prometheus:/prometheus]
    deploy: &deploy
      endpoint_mode: dnsrr
      placement: { constraints: ['${STACK_PLACEMENT:-node.platform.os==linux}'] }
      restart_policy: { condition: any, delay: 2s }
      update_config: { order: stop-first, failure_action: rollback, monitor: 20s }
      resources: { limits: { cpus: '1', memory: 512M } }

  # Keeps the traces in memory.
  jaeger:
    image: ${JAEGER_IMAGE:-jaegertracing/jaeger:2.9.0}
    read_only: true
    cap_drop: [ALL]
    networks: [whoosh]
    deploy: *deploy

volumes:
  prometheus:

# Docker accepts no new content under an old name.
configs:
  prometheus: { file: prometheus/prometheus.yml, name: '${STACK:-whoosh}_prometheus_${VERSION}' }
  alerts: { file: prometheus/alerts.yml, name: '${STACK:-whoosh}_alerts_${VERSION}' }
