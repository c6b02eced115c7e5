DELETE FROM pull_outcomes WHERE brief_id = task_id;
ALTER TABLE pull_outcomes DROP COLUMN brief_id, DROP COLUMN brief_attempt;
