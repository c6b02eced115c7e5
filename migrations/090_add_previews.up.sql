-- The pictures that the agent host has taken, or why it has none.
ALTER TABLE task_results ADD COLUMN preview jsonb;
