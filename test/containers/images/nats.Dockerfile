# Replaces the official image of NATS where no registry can be reached. The context has the program nats-server.
ARG NODE_IMAGE
FROM ${NODE_IMAGE}
COPY nats-server /usr/local/bin/nats-server
RUN install -d -o node -g node /data
USER node
ENTRYPOINT ["nats-server"]
