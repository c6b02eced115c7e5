-- Set when the agent has left its work to the next profile of its fallbacks: the cause, and the name of that profile.
ALTER TABLE task_results ADD COLUMN takeover jsonb;
CREATE INDEX idx_task_results_takeover ON task_results (submitted_at) WHERE takeover IS NOT NULL;

-- The profile and the cost of each agent on that day. Null in the rows of earlier releases.
ALTER TABLE attempt_costs ADD COLUMN parts jsonb;
