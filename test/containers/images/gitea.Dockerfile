# Replaces the official image of Gitea where no registry can be reached. The context has the program gitea.
ARG NODE_IMAGE
FROM ${NODE_IMAGE}
COPY gitea /usr/local/bin/gitea
RUN install -d -o 1000 -g 1000 /var/lib/gitea
USER 1000:1000
