-- Who has asked for an attempt or an issue, and with which rights. Sole writer: monitor.
ALTER TABLE task_attempts ADD COLUMN requester jsonb;
ALTER TABLE requested_issues ADD COLUMN requester jsonb;

-- The page of a task lists its agents.
CREATE INDEX idx_deployments_task ON deployments (task_id);
