ALTER TABLE task_results DROP COLUMN setup;

DELETE FROM requested_issues WHERE command = 'setup';
ALTER TABLE requested_issues
  DROP CONSTRAINT requested_issues_command_check,
  ADD CONSTRAINT requested_issues_command_check CHECK (command IN ('plan', 'brief'));
