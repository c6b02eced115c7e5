-- Plans and reproductions of tasks. Sole writer: monitor.
ALTER TABLE task_results ADD COLUMN plan jsonb, ADD COLUMN plan_differences jsonb, ADD COLUMN reproduction jsonb;

-- "plan": the new issue gets a plan first. "brief": an existing issue becomes a brief, and the row keeps the text that a person has accepted.
ALTER TABLE requested_issues ADD COLUMN command text CHECK (command IN ('plan', 'brief'));
