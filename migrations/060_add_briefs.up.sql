-- The life of a Design Brief in one attempt of its task. Sole writer: monitor.

CREATE TABLE briefs (
  task_id      uuid NOT NULL REFERENCES tasks (id) ON DELETE CASCADE,
  attempt      integer NOT NULL,
  -- Where the files of the plan are. Null until it is needed first: a later title must not change it.
  folder       text,
  -- The last valid plan on the branch that gets the steps.
  plan         jsonb,
  -- The commit that was read last, and what is wrong with the plan there.
  plan_commit  text,
  plan_problem text,
  -- When the monitor compares it with Gitea again; null when a hint must come first.
  due_at       timestamptz,
  failures     integer NOT NULL DEFAULT 0,
  last_error   text,
  -- Since then, no hint makes it due.
  ended_at     timestamptz,
  created_at   timestamptz NOT NULL,
  PRIMARY KEY (task_id, attempt)
);
CREATE INDEX idx_briefs_due ON briefs (due_at) WHERE due_at IS NOT NULL;

-- A brief whose work is over stays as it is: the update must start no agent and write no comment for it.
INSERT INTO briefs (task_id, attempt, folder, due_at, ended_at, created_at)
SELECT task_id, attempt, regexp_replace(plan_path, '/[^/]*$', ''), due_at,
       CASE WHEN due_at IS NULL AND (merged_at IS NOT NULL OR pull_request IS NULL) THEN now() END, created_at
FROM kickoffs
ON CONFLICT DO NOTHING;

INSERT INTO briefs (task_id, attempt, due_at, ended_at, created_at)
SELECT id, attempt, CASE WHEN status IN ('open', 'forming', 'in_progress') THEN date_trunc('milliseconds', now()) END,
       CASE WHEN status NOT IN ('open', 'forming', 'in_progress') THEN now() END, created_at
FROM tasks WHERE kind = 'brief' AND number IS NOT NULL
ON CONFLICT DO NOTHING;

ALTER TABLE tasks
  -- Of a brief: its stage, and its newest request for a further council.
  ADD COLUMN brief jsonb,
  ADD COLUMN plan_request jsonb,
  -- Of a step: the brief that it belongs to.
  ADD COLUMN step jsonb;
