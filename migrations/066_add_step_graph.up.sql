ALTER TABLE kickoff_steps
  -- Both are null in a row of an earlier release: its id is its number, and it depends on the step before.
  ADD COLUMN step_id text,
  ADD COLUMN depends_on text[],
  ADD COLUMN kind text NOT NULL DEFAULT 'planned' CONSTRAINT kickoff_steps_kind_known CHECK (kind IN ('planned', 'gap', 'trial')),
  ADD COLUMN criteria text[] NOT NULL DEFAULT '{}',
  -- Since then, the plan does not have it.
  ADD COLUMN dropped_at timestamptz,
  -- What the monitor has done for it in Gitea.
  ADD COLUMN marks jsonb NOT NULL DEFAULT '{}';

-- The milestone with the issues of its steps.
ALTER TABLE briefs ADD COLUMN milestone jsonb;

ALTER TABLE model_calls
  -- The brief whose council or step has made the call.
  ADD COLUMN brief_id uuid,
  -- Of a further council, which has its own budget for a task.
  ADD COLUMN plan_number integer;
CREATE INDEX idx_model_calls_brief ON model_calls (brief_id) WHERE brief_id IS NOT NULL;

ALTER TABLE model_budgets
  -- Of a project: the estimated cost of the last call that did not fit.
  ADD COLUMN refused bigint NOT NULL DEFAULT 0,
  DROP CONSTRAINT model_budgets_scope_known,
  ADD CONSTRAINT model_budgets_scope_known CHECK (scope IN ('total', 'day', 'repository', 'project', 'task'));
