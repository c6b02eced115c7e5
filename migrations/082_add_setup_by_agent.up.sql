-- "setup": an agent writes the `.whoosh.yaml` of the repository in the new issue.
ALTER TABLE requested_issues
  DROP CONSTRAINT requested_issues_command_check,
  ADD CONSTRAINT requested_issues_command_check CHECK (command IN ('plan', 'brief', 'setup'));

-- What the host has seen when it verified that file.
ALTER TABLE task_results ADD COLUMN setup jsonb;
