# Replaces the official image of PostgreSQL where no registry can be reached. It takes the same variables and arguments.
ARG NODE_IMAGE
FROM ${NODE_IMAGE}
RUN apt-get update && apt-get install -y --no-install-recommends postgresql && rm -rf /var/lib/apt/lists/* \
 && install -d -o postgres -g postgres /data && ln -s /usr/lib/postgresql/*/bin /postgresql
COPY postgres.sh /postgres.sh
ENV PATH=/postgresql:$PATH
USER postgres
STOPSIGNAL SIGINT
ENTRYPOINT ["sh", "/postgres.sh"]
