DROP INDEX idx_deployments_task;
ALTER TABLE requested_issues DROP COLUMN requester;
ALTER TABLE task_attempts DROP COLUMN requester;
