ALTER TABLE task_results
  -- What the agent host has found out about the tests of the change. Null when it has not looked.
  ADD COLUMN proof jsonb,
  ADD COLUMN screenshots jsonb NOT NULL DEFAULT '[]',
  -- The whole change at this commit, while `summary` is about one round.
  ADD COLUMN description text;

-- Who has asked for this attempt, how, and for what. Null: a label has asked for a pull request.
ALTER TABLE task_attempts ADD COLUMN request jsonb;
