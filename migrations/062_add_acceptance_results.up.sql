-- The outcomes of acceptance tests. Sole writer: monitor.

ALTER TABLE task_results ADD COLUMN acceptance jsonb;
ALTER TABLE later_heads ADD COLUMN acceptance jsonb;

ALTER TABLE briefs
  -- The newest outcome on the branch that gets the steps.
  ADD COLUMN tested jsonb,
  -- The runs for a commit of that branch that has no outcome yet.
  ADD COLUMN test_run jsonb;
