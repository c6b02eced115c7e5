-- Runs without a coding agent, on the default branch of a repository. Sole writer: monitor.
CREATE TABLE environment_runs (
  id               uuid PRIMARY KEY,
  repository_id    uuid NOT NULL REFERENCES repositories (id) ON DELETE CASCADE,
  kind             text NOT NULL CONSTRAINT environment_runs_kind_known CHECK (kind IN ('install', 'setup')),
  -- Empty for the kind `setup`.
  install_key      text NOT NULL,
  needs_archive    boolean NOT NULL,
  -- Changes when a secret of the repository is stored or deleted. It does not depend on their values.
  secrets_version  text NOT NULL,
  requested_by     text NOT NULL,
  -- The deployment or assignment that has asked for an install, and its task.
  seat_id          uuid,
  task_id          uuid,
  profile_agent_id text,
  status           text NOT NULL CONSTRAINT environment_runs_status_known CHECK (status IN ('waiting', 'running', 'passed', 'failed', 'outdated')),
  reason           text,
  report           jsonb,
  -- Whether the orchestrator has been told to remove the agent host.
  is_released      boolean NOT NULL,
  created_at       timestamptz NOT NULL,
  started_at       timestamptz,
  ended_at         timestamptz
);
CREATE UNIQUE INDEX environment_runs_open ON environment_runs (repository_id, kind, install_key, needs_archive) WHERE ended_at IS NULL;
CREATE INDEX environment_runs_repository ON environment_runs (repository_id, id);
CREATE INDEX environment_runs_unreleased ON environment_runs (id) WHERE NOT is_released;

-- The results of installs, for agents that share no folder. Sole writer: monitor.
-- A lost archive only causes a new run. So these tables are unlogged, and stay out of the WAL and of backups.
CREATE UNLOGGED TABLE install_archives (
  id            uuid PRIMARY KEY,
  repository_id uuid NOT NULL,
  install_key   text NOT NULL,
  run_id        uuid NOT NULL,
  bytes         bigint NOT NULL,
  sha256        text NOT NULL,
  parts_missing integer NOT NULL,
  used_at       timestamptz NOT NULL
);
CREATE UNLOGGED TABLE install_archive_parts (
  archive_id uuid NOT NULL REFERENCES install_archives (id) ON DELETE CASCADE,
  part       integer NOT NULL,
  data       bytea NOT NULL,
  PRIMARY KEY (archive_id, part)
);
-- Archives are compressed already.
ALTER TABLE install_archive_parts ALTER COLUMN data SET STORAGE EXTERNAL;

ALTER TABLE deployments DROP CONSTRAINT deployments_owner_kind_known;
ALTER TABLE deployments ADD CONSTRAINT deployments_owner_kind_known CHECK (owner_kind IN ('council', 'team', 'pool', 'run'));
ALTER TABLE deployments DROP CONSTRAINT deployments_task_present;
ALTER TABLE deployments ADD CONSTRAINT deployments_task_present CHECK (task_id IS NOT NULL OR owner_kind IN ('pool', 'run'));
