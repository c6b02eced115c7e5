-- What people tell the council of a brief, and the councils and pull requests that follow. Sole writer: monitor.

ALTER TABLE briefs
  -- The pull requests with its plan and its amendments, and the further council that runs.
  ADD COLUMN planning jsonb,
  -- The numbers of these pull requests.
  ADD COLUMN pulls integer[] NOT NULL DEFAULT '{}',
  -- The keys are the numbers of the issue and the pull requests that have changed since they were read.
  ADD COLUMN unread jsonb NOT NULL DEFAULT '{}',
  -- The one question of its council.
  ADD COLUMN question jsonb,
  -- The title and the body after an edit that a user with write access stands for. Null: those of task_attempts.
  ADD COLUMN edited_text jsonb,
  -- Comments from before this time start no council, because an earlier version has seen them.
  ADD COLUMN points_since timestamptz;

UPDATE briefs SET pulls = ARRAY[kickoffs.pull_request], points_since = now()
FROM kickoffs
WHERE kickoffs.task_id = briefs.task_id AND kickoffs.attempt = briefs.attempt AND kickoffs.pull_request IS NOT NULL;

CREATE TABLE brief_points (
  task_id     uuid NOT NULL,
  attempt     integer NOT NULL,
  point       integer NOT NULL CHECK (point >= 1),
  -- Where it comes from, such as one version of a comment.
  source      text NOT NULL,
  kind        text NOT NULL,
  -- Null when WHOOSH reports it.
  author      text,
  body        text NOT NULL,
  path        text,
  line        integer,
  -- The issue or pull request with its comment.
  number      integer,
  -- Since then, no council gets it: one has answered it, or a person has closed its pull request.
  settled_at  timestamptz,
  created_at  timestamptz NOT NULL,
  PRIMARY KEY (task_id, attempt, point),
  UNIQUE (task_id, attempt, source),
  FOREIGN KEY (task_id, attempt) REFERENCES briefs (task_id, attempt) ON DELETE CASCADE
);
