-- Work that WHOOSH starts by itself. Sole writer of the three tables: monitor.
CREATE TABLE upkeep_repositories (
  repository_id uuid PRIMARY KEY REFERENCES repositories (id) ON DELETE CASCADE,
  -- By Gitea's clock. Null while a further push can get the same time.
  changed_at    timestamptz,
  -- .whoosh.yaml is read again while these differ.
  pushes        integer NOT NULL DEFAULT 1,
  pushes_read   integer NOT NULL DEFAULT 0,
  rules         jsonb,
  rules_problem text,
  -- Counts what has made the row due, so that a reconciliation overwrites no newer hint.
  hints         integer NOT NULL DEFAULT 0,
  due_at        timestamptz,
  failures      integer NOT NULL DEFAULT 0,
  last_error    text
);
CREATE INDEX idx_upkeep_repositories_due ON upkeep_repositories (due_at) WHERE due_at IS NOT NULL;

CREATE TABLE upkeep_sources (
  repository_id uuid NOT NULL REFERENCES upkeep_repositories ON DELETE CASCADE,
  name          text NOT NULL,
  -- Null while .whoosh.yaml does not name it.
  memory        jsonb,
  wait          text,
  pause         text CHECK (pause IN ('person', 'failures', 'issue_closed')),
  paused_by     text,
  resumed_at    timestamptz,
  is_requested  boolean NOT NULL DEFAULT false,
  may_reopen    boolean NOT NULL DEFAULT false,
  PRIMARY KEY (repository_id, name)
);

CREATE TABLE upkeep_runs (
  id            uuid PRIMARY KEY,
  repository_id uuid NOT NULL,
  source        text NOT NULL,
  -- A commit, or the local time of a schedule. Each cause has one run.
  cause         text NOT NULL,
  step          text NOT NULL CHECK (step IN ('checking', 'announcing', 'starting', 'working', 'ended')),
  result        text,
  facts         jsonb NOT NULL,
  -- Its failure has an issue and is not repaired, so it gets no second one.
  is_standing   boolean NOT NULL DEFAULT false,
  created_at    timestamptz NOT NULL,
  ended_at      timestamptz,
  UNIQUE (repository_id, source, cause),
  FOREIGN KEY (repository_id, source) REFERENCES upkeep_sources ON DELETE CASCADE
);

-- Sole writer: orchestrator.
ALTER TABLE model_calls ADD COLUMN upkeep_attempt integer;
ALTER TABLE model_budgets
  DROP CONSTRAINT model_budgets_scope_known,
  ADD CONSTRAINT model_budgets_scope_known CHECK (scope IN ('total', 'day', 'upkeep', 'repository', 'project', 'task'));
