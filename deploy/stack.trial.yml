# Adds a Gitea server with sample repositories, for trying WHOOSH without a Gitea of your own. `make stack-deploy` adds this file when
# WHOOSH_GITEA_BASE_URL is not set. STACK_SAMPLE=false leaves it out.
version: '3.8'

x-connection: &connection
  WHOOSH_GITEA_BASE_URL: http://gitea:3000
  WHOOSH_GITEA_TOKEN_FILE: /run/secrets/gitea_token

x-container: &container
  read_only: true
  cap_drop: [ALL]
  init: true
  user: '1000:1000'
  networks: [whoosh]

# The server and the job share a volume, so they run on one machine.
x-placement: &placement
  constraints: ['${GITEA_PLACEMENT:-node.role==manager}']

services:
  gitea:
    <<: *container
    # Another image needs sh, wget, git and gitea on its PATH, and the folder /var/lib/gitea must belong to the user 1000.
    image: ${GITEA_IMAGE:-gitea/gitea:1.25.5-rootless}
    ports: [{ target: 3000, published: '${GITEA_PORT:-3000}', mode: host }]
    environment:
      # Your browser opens these links.
      GITEA_ROOT_URL: http://${STACK_HOST:-localhost}:${GITEA_PORT:-3000}/
      GITEA_WORK_DIR: /var/lib/gitea/server
    # The image's own start would wait for somebody to fill in the installation form, and creates no user.
    entrypoint:
      - sh
      - -ec
      - |
        export HOME=$$GITEA_WORK_DIR TMPDIR=/tmp
        mkdir -p $$HOME/data && cd $$HOME
        cat > app.ini <<END
        WORK_PATH = $$HOME
        [server]
        ROOT_URL = $$GITEA_ROOT_URL
        DISABLE_SSH = true
        OFFLINE_MODE = true
        LFS_START_SERVER = true
        GRACEFUL_HAMMER_TIME = 2s
        [database]
        DB_TYPE = sqlite3
        PATH = $$HOME/data/gitea.db
        SQLITE_JOURNAL_MODE = WAL
        SQLITE_TIMEOUT = 10000
        [repository]
        ROOT = $$HOME/repositories
        [indexer]
        ISSUE_INDEXER_TYPE = db
        [security]
        INSTALL_LOCK = true
        [service]
        DISABLE_REGISTRATION = true
        [webhook]
        ALLOWED_HOST_LIST = gateway
        [cron.update_checker]
        ENABLED = false
        [log]
        LEVEL = Warn
        END
        gitea --config $$HOME/app.ini migrate
        gitea --config $$HOME/app.ini admin user list --admin | grep -qw operator ||
          gitea --config $$HOME/app.ini admin user create --admin --username operator --email operator@example.com \
            --random-password --must-change-password=false >/dev/null
        exec gitea --config $$HOME/app.ini web
    volumes:
      - gitea:/var/lib/gitea
      - { type: tmpfs, target: /tmp }
    healthcheck:
      # After a success, the next check waits first: healthy.sh gives the reason.
      test: >-
        rmdir /dev/shm/healthy 2>/dev/null && sleep 40;
        wget -q -T 20 -O /dev/null http://127.0.0.1:3000/api/healthz && { mkdir /dev/shm/healthy || true; }
      timeout: 70s
      interval: 3s
      retries: 10
      start_period: 120s
    deploy:
      endpoint_mode: dnsrr
      placement: *placement
      restart_policy: { condition: any, delay: 2s }
      update_config: { order: stop-first }
      resources: { limits: { cpus: '2', memory: 1G } }

  # Creates the users and repositories, or imports those of an older version, and sets the password and the tokens.
  sample:
    <<: *container
    image: ${REGISTRY:-}whoosh-sample:${VERSION}
    environment:
      SAMPLE_GITEA_URL: http://gitea:3000
      SAMPLE_GITEA_DATABASE_FILE: /data/server/data/gitea.db
      SAMPLE_GITEA_REPOSITORIES: /data/server/repositories
      SAMPLE_GITEA_OLD_STATE_FILE: /data/gitea.json
      SAMPLE_GITEA_PASSWORD_FILE: /run/secrets/gitea_password
      SAMPLE_GITEA_TOKEN_FILE: /run/secrets/gitea_token
      SAMPLE_GITEA_DEV_TOKEN_FILE: /run/secrets/gitea_dev_token
    secrets: [gitea_password, gitea_token, gitea_dev_token]
    volumes:
      - gitea:/data
      - { type: tmpfs, target: /tmp }
    deploy:
      endpoint_mode: dnsrr
      placement: *placement
      restart_policy: { condition: on-failure, delay: 2s }
      update_config: { failure_action: continue }

  monitor:
    environment:
      <<: *connection
      WHOOSH_GITEA_ACCOUNT: ${WHOOSH_GITEA_ACCOUNT:-bot}
      WHOOSH_GITEA_WEBHOOK_URL: http://gateway:8080${WHOOSH_GITEA_WEBHOOK_PATH:-/webhooks/gitea}
    secrets: [gitea_token]

  gateway:
    environment: *connection
    secrets: [gitea_token]

  orchestrator:
    environment:
      # The built-in agent writes the file that an issue names.
      WHOOSH_AGENT: ${WHOOSH_AGENT:-builtin}

volumes:
  gitea:

secrets:
  gitea_password:
    { file: secrets/gitea_password, name: '${STACK:-whoosh}_gitea_password_${GITEA_PASSWORD_VERSION:-1}' }
  gitea_dev_token:
    { file: secrets/gitea_dev_token, name: '${STACK:-whoosh}_gitea_dev_token_${GITEA_DEV_TOKEN_VERSION:-1}' }
