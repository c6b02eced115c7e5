ALTER TABLE task_attempts DROP COLUMN merge_refusal;
ALTER TABLE task_results DROP COLUMN trial;
ALTER TABLE briefs DROP COLUMN project_label, DROP COLUMN project_branch, DROP COLUMN trial;
