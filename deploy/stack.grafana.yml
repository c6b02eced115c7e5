# Adds Grafana with the dashboards of WHOOSH. `make stack-deploy` adds this file with OBSERVABILITY=true and GRAFANA_IMAGE.
version: '3.8'

services:
  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    environment:
      # The user is `admin`.
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/metrics_token
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
    cap_drop: [ALL]
    networks: [whoosh]
    ports: ['${GRAFANA_PORT:-3001}:3000']
    secrets: [metrics_token]
    volumes: [grafana:/var/lib/grafana]
    configs:
      - { source: grafana_datasources, target: /etc/grafana/provisioning/datasources/whoosh.yml }
      - { source: grafana_dashboards, target: /etc/grafana/provisioning/dashboards/whoosh.yml }
      - { source: grafana_overview, target: /etc/grafana/dashboards/overview.json }
      - { source: grafana_beat, target: /etc/grafana/dashboards/beat.json }
      - { source: grafana_messages, target: /etc/grafana/dashboards/messages.json }
      - { source: grafana_agents, target: /etc/grafana/dashboards/agents.json }
      - { source: grafana_insights, target: /etc/grafana/dashboards/insights.json }
      - { source: grafana_services, target: /etc/grafana/dashboards/services.json }
    deploy:
      placement: { constraints: ['${STACK_PLACEMENT:-node.platform.os==linux}'] }
      restart_policy: { condition: any, delay: 2s }
      update_config: { order: stop-first, failure_action: rollback, monitor: 20s }
      resources: { limits: { cpus: '1', memory: 512M } }

volumes:
  grafana:

# Docker accepts no new content under an old name.
configs:
  grafana_datasources:
    { file: grafana/provisioning/datasources.yml, name: '${STACK:-whoosh}_grafana_datasources_${VERSION}' }
  grafana_dashboards:
    { file: grafana/provisioning/dashboards.yml, name: '${STACK:-whoosh}_grafana_dashboards_${VERSION}' }
  grafana_overview:
    { file: grafana/dashboards/overview.json, name: '${STACK:-whoosh}_grafana_overview_${VERSION}' }
  grafana_beat: { file: grafana/dashboards/beat.json, name: '${STACK:-whoosh}_grafana_beat_${VERSION}' }
  grafana_messages:
    { file: grafana/dashboards/messages.json, name: '${STACK:-whoosh}_grafana_messages_${VERSION}' }
  grafana_agents: { file: grafana/dashboards/agents.json, name: '${STACK:-whoosh}_grafana_agents_${VERSION}' }
  grafana_insights:
    { file: grafana/dashboards/insights.json, name: '${STACK:-whoosh}_grafana_insights_${VERSION}' }
  grafana_services:
    { file: grafana/dashboards/services.json, name: '${STACK:-whoosh}_grafana_services_${VERSION}' }
