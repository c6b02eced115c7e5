-- How checks have ended on base commits, for later rounds and tasks. Sole writer: monitor.
CREATE TABLE base_results (
  repository_id uuid NOT NULL REFERENCES repositories (id) ON DELETE CASCADE,
  commit        text NOT NULL,
  -- The SHA-256 of the check and its environment.
  digest        text NOT NULL,
  -- Only agent hosts read this text.
  result        text NOT NULL,
  created_at    timestamptz NOT NULL,
  PRIMARY KEY (repository_id, commit, digest)
);

-- The tools and commands that the agent host has recognised in the files of the repository.
ALTER TABLE task_results ADD COLUMN recognised jsonb NOT NULL DEFAULT '[]';
