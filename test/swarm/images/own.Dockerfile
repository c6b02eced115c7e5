# The image of a repository. It has neither Node nor /work, and its user and entry point are useless for an agent.
ARG NODE_IMAGE AGENT_IMAGE
FROM ${AGENT_IMAGE} AS agent

FROM ${NODE_IMAGE}
RUN command -v git >/dev/null || { apt-get update && apt-get install -y --no-install-recommends git ca-certificates; }
RUN rm -f /usr/local/bin/node /usr/bin/setpriv /usr/lib/*/libatomic.so* && userdel node
ENV SDK_NAME=own
USER nobody
ENTRYPOINT ["false"]
COPY --from=agent /opt/whoosh /opt/whoosh
