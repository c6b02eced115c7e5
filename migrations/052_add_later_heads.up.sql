-- What a run of the kind `setup` checks instead of the default branch: the head of a pull request.
ALTER TABLE environment_runs ADD COLUMN head jsonb;

-- The present head of a pull request, when no agent has submitted it. Sole writer: monitor.
CREATE TABLE later_heads (
  task_id     uuid NOT NULL,
  attempt     integer NOT NULL,
  commit      text NOT NULL,
  base_branch text NOT NULL,
  -- The earlier heads that this one only merges the base into.
  merged_into jsonb NOT NULL,
  -- Null until the run has ended.
  checks      jsonb,
  run_id      uuid,
  runs        integer NOT NULL,
  seen_at     timestamptz NOT NULL,
  PRIMARY KEY (task_id, attempt),
  FOREIGN KEY (task_id, attempt) REFERENCES task_attempts (task_id, attempt) ON DELETE CASCADE
);
