# Opens NATS to subscribers outside of Docker. `whoosh stack deploy` adds this file with STACK_NATS_PORT.
# Swarm publishes a port on all addresses of a machine, and this one is not encrypted.
version: '3.8'

services:
  nats:
    ports: [{ target: 4222, published: '${STACK_NATS_PORT:-4222}', mode: host }]
