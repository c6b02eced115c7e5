ALTER TABLE task_feedback
  -- Null when `body` is the whole text.
  ADD COLUMN whole_body text,
  ADD COLUMN attachments jsonb NOT NULL DEFAULT '[]';

-- Set for attempts that began before this migration. Their older comments do not become feedback by rules that are new.
ALTER TABLE task_attempts ADD COLUMN upgraded_at timestamptz;
UPDATE task_attempts SET upgraded_at = now();

-- The comments and reviews that the monitor has judged. Each is judged once, in the state that the work had then, and again after an edit.
CREATE TABLE task_remarks (
  task_id      uuid NOT NULL,
  attempt      integer NOT NULL,
  kind         text NOT NULL,
  gitea_id     bigint NOT NULL,
  -- The digest of its text and its attachments.
  sha256       text NOT NULL,
  -- How many versions of it the agent has got.
  versions     integer NOT NULL CHECK (versions >= 0),
  PRIMARY KEY (task_id, attempt, kind, gitea_id),
  FOREIGN KEY (task_id, attempt) REFERENCES task_attempts (task_id, attempt) ON DELETE CASCADE
);
