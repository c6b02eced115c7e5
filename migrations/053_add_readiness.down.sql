ALTER TABLE task_attempts DROP COLUMN team_state, DROP COLUMN pull_request_shown;
