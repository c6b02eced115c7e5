-- Whether the guessed environment plan of a repository runs, or the translation of its workflows. Sole writer: monitor.
CREATE TABLE repository_plan_choices (
  repository_id uuid NOT NULL REFERENCES repositories (id) ON DELETE CASCADE,
  -- The SHA-256 of the steps of both plans.
  digest        text NOT NULL,
  choice        jsonb NOT NULL,
  -- With a commit, the choice counts only for that commit.
  only_for      text,
  decided_at    timestamptz NOT NULL,
  PRIMARY KEY (repository_id, digest)
);
