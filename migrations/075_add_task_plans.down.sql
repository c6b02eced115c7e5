ALTER TABLE requested_issues DROP COLUMN command;
ALTER TABLE task_results DROP COLUMN plan, DROP COLUMN plan_differences, DROP COLUMN reproduction;
