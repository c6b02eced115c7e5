ALTER TABLE task_attempts DROP COLUMN pull_request_draft_causes;
ALTER TABLE tasks DROP COLUMN state, DROP COLUMN state_reason, DROP COLUMN is_blocked, DROP COLUMN state_revision;
