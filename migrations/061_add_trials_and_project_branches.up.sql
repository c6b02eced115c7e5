ALTER TABLE briefs
  -- Who has set the label for a project branch, and whether it counts. Null while the brief has never had it.
  ADD COLUMN project_label jsonb,
  -- The branch that gets the steps, and its pull request.
  ADD COLUMN project_branch jsonb,
  -- The newest trial of the product.
  ADD COLUMN trial jsonb;

-- What the agent of a trial has found.
ALTER TABLE task_results ADD COLUMN trial jsonb;

-- Why WHOOSH does not merge the ready pull request of a step into its project branch.
ALTER TABLE task_attempts ADD COLUMN merge_refusal text;
