ALTER TABLE task_results DROP COLUMN times;
ALTER TABLE task_attempts DROP COLUMN candidate;
