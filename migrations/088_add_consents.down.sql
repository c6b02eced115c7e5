ALTER TABLE task_attempts DROP COLUMN consents;
