-- The commit that the reviewer can read while the checks of its round still run.
ALTER TABLE task_attempts ADD COLUMN candidate jsonb;

-- Where the time of the round has gone, as its agent host has measured it.
ALTER TABLE task_results ADD COLUMN times jsonb;
