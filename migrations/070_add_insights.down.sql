ALTER TABLE task_attempts DROP COLUMN outcome_seen;
DROP TABLE attempt_costs_cursor, attempt_costs, pull_outcomes;
