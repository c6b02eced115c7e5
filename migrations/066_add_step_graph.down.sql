DELETE FROM model_budgets WHERE scope = 'project';
ALTER TABLE model_budgets
  DROP COLUMN refused,
  DROP CONSTRAINT model_budgets_scope_known,
  ADD CONSTRAINT model_budgets_scope_known CHECK (scope IN ('total', 'day', 'repository', 'task'));
ALTER TABLE model_calls DROP COLUMN brief_id, DROP COLUMN plan_number;
ALTER TABLE briefs DROP COLUMN milestone;
ALTER TABLE kickoff_steps
  DROP COLUMN step_id, DROP COLUMN depends_on, DROP COLUMN kind, DROP COLUMN criteria, DROP COLUMN dropped_at, DROP COLUMN marks;
