-- When the agent of a round began, and what it promised. The round ends with its first row in task_results. Sole writer: monitor.
CREATE TABLE task_rounds (
  task_id          uuid NOT NULL,
  attempt          integer NOT NULL,
  round            integer NOT NULL,
  repository_id    uuid NOT NULL,
  -- Only rounds of the same kind are compared: change, answer or review.
  kind             text NOT NULL,
  agent_id         text NOT NULL,
  began_at         timestamptz NOT NULL,
  -- Null when too few earlier rounds were known.
  estimate_seconds integer,
  PRIMARY KEY (task_id, attempt, round),
  FOREIGN KEY (task_id, attempt) REFERENCES task_attempts (task_id, attempt) ON DELETE CASCADE
);
CREATE INDEX idx_task_rounds_newest ON task_rounds (repository_id, kind, began_at);

-- Names the repository in StatusClaims. Only its own agents get it, so no other agent can test file names against the BarReports.
ALTER TABLE repositories ADD COLUMN claim_key uuid NOT NULL DEFAULT gen_random_uuid();
