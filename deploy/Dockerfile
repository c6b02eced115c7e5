# All images of WHOOSH. `make docker` builds them: packages/devkit/src/stack/images.ts lists their names, targets and arguments.
# They share their layers and differ only in their settings, so all together are hardly larger than one.
ARG NODE_IMAGE=node:26-bookworm-slim

# Keeps only the manifests. So npm runs again when a manifest changes, and not when code changes.
FROM ${NODE_IMAGE} AS manifests
COPY . /source
RUN cd /source && mkdir /manifests \
 && find . \( -name package.json -o -name package-lock.json -o -name .npmrc \) -exec cp --parents -t /manifests {} +

FROM ${NODE_IMAGE} AS packages
WORKDIR /app
COPY --from=manifests /manifests ./
# The optional packages are Node for development.
RUN --mount=type=cache,target=/root/.npm \
    npm ci --omit=dev --omit=optional --ignore-scripts --no-audit --no-fund

FROM ${NODE_IMAGE} AS page
WORKDIR /app
COPY --from=manifests /manifests ./
RUN --mount=type=cache,target=/root/.npm \
    npm ci --workspace=services/gateway --ignore-scripts --no-audit --no-fund
COPY tsconfig.base.json ./
COPY packages ./packages
COPY services/gateway ./services/gateway
RUN node_modules/.bin/vite build services/gateway/page

FROM ${NODE_IMAGE} AS app
WORKDIR /app
# A new volume takes the owner of this folder. Without the folder, the volume would belong to root.
RUN install -d -o node -g node /data
COPY --from=packages /app ./
COPY . ./
COPY --from=page /app/services/gateway/page-dist ./services/gateway/page-dist
USER node
ENV NODE_ENV=production WHOOSH_ADMIN_HOST=0.0.0.0 WHOOSH_STATE_DIR=/data NODE_COMPILE_CACHE=/home/node/compiled
# Stores compiled code in the image, which halves the processor time of a start. The invalid level ends each program after its imports.
RUN for main in services/*/src/main.ts packages/setup/src/main.ts; do LOG_LEVEL=none timeout 30 node "$main" >/dev/null 2>&1 || true; done

FROM app AS service
ARG PROGRAM ADMIN_PORT
ENV ADMIN_PORT=${ADMIN_PORT}
WORKDIR /app/${PROGRAM}
ENTRYPOINT ["node", "src/main.ts"]
# Swarm makes the first check after one interval. Before it succeeds, other containers cannot find the service by its name.
HEALTHCHECK --interval=5s --timeout=10s --start-period=120s --retries=6 CMD /app/deploy/healthy.sh $ADMIN_PORT

FROM app AS job
ARG PROGRAM
WORKDIR /app/${PROGRAM}
ENTRYPOINT ["node", "src/main.ts"]

FROM app AS with-git
USER root
RUN command -v git >/dev/null && [ -s /etc/ssl/certs/ca-certificates.crt ] \
 || { apt-get update && apt-get install -y --no-install-recommends git ca-certificates && rm -rf /var/lib/apt/lists/*; }

FROM with-git AS agent
# The npm packages of coding agents, for example "@agentclientprotocol/claude-agent-acp". docs/AGENTS.md lists them.
ARG AGENT_PACKAGES=""
RUN --mount=type=cache,target=/root/.npm \
    if [ -n "$AGENT_PACKAGES" ]; then npm install --global --no-audit --no-fund $AGENT_PACKAGES; fi
RUN install -d -o node -g node /work
USER node
ENV ADMIN_PORT=8080 BACKBEAT_ADMIN_PORT=8080 WHOOSH_ADMIN_PORT=8080 WHOOSH_WORK_DIR=/work
WORKDIR /work
ENTRYPOINT ["/app/deploy/agent.sh"]
HEALTHCHECK --interval=5s --timeout=10s --start-period=120s --retries=6 CMD /app/deploy/healthy.sh $ADMIN_PORT

FROM with-git AS sample
USER node
WORKDIR /app/packages/sample-gitea
ENTRYPOINT ["node", "src/main.ts"]
