ALTER TABLE task_results DROP COLUMN replies_due;
ALTER TABLE tasks DROP COLUMN queued;
ALTER TABLE assignments DROP COLUMN queue_position;
ALTER TABLE deployments DROP COLUMN queue_position;
