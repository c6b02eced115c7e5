DELETE FROM model_budgets WHERE scope = 'upkeep';
ALTER TABLE model_budgets
  DROP CONSTRAINT model_budgets_scope_known,
  ADD CONSTRAINT model_budgets_scope_known CHECK (scope IN ('total', 'day', 'repository', 'project', 'task'));
ALTER TABLE model_calls DROP COLUMN upkeep_attempt;
DROP TABLE upkeep_runs, upkeep_sources, upkeep_repositories;
