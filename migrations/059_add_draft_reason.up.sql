-- Why the pull request stays a draft until a person acts. Null while it is ready, or goes on by itself.
ALTER TABLE task_attempts ADD COLUMN pull_request_draft_reason text;
