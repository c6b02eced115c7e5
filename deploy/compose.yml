# WHOOSH on a laptop with Docker Compose, without a swarm. This file changes stack.single.yml: agents are processes in the container of
# the orchestrator, and not isolated from each other. docs/DEPLOY.md has the command.
version: '3.8'

services:
  nats: { restart: unless-stopped }
  postgres: { restart: unless-stopped }
  setup: { restart: on-failure }
  pulse: { restart: unless-stopped }
  reverb: { restart: unless-stopped }
  monitor: { restart: unless-stopped }
  composer: { restart: unless-stopped }
  council: { restart: unless-stopped }
  gateway: { restart: unless-stopped, environment: { WHOOSH_METRICS_RELAY: '' } }
  docker-proxy: { profiles: [swarm] }
  # Agent processes do not need it: nothing limits their connections.
  egress: { profiles: [swarm] }
  orchestrator:
    restart: unless-stopped
    # Has git, which agents need.
    image: ${REGISTRY:-}whoosh-agent:${VERSION}
    entrypoint: [node, /app/services/orchestrator/src/main.ts]
    environment:
      WHOOSH_AGENT_RUNTIME: process
      WHOOSH_AGENT_ENDPOINT: http://gateway:8080
      WHOOSH_METRICS_RELAY: ''
      WHOOSH_WORK_DIR: /work
      # The image has the port of an agent here.
      ADMIN_PORT: '8094'
      WHOOSH_ADMIN_PORT: ''
      BACKBEAT_ADMIN_PORT: ''
    tmpfs: [/tmp]
    volumes: [agents:/work, orchestrator:/data]

networks:
  whoosh: { driver: bridge }
  docker: { driver: bridge }
  chorus_net: { driver: bridge }
  internet: { driver: bridge }
  subscribers: { driver: bridge }

volumes:
  agents:
  orchestrator:
