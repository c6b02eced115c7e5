ALTER TABLE attempt_costs DROP COLUMN parts;
ALTER TABLE task_results DROP COLUMN takeover;
