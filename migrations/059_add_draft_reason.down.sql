ALTER TABLE task_attempts DROP COLUMN pull_request_draft_reason;
