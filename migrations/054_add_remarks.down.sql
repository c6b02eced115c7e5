DROP TABLE task_remarks;
ALTER TABLE task_attempts DROP COLUMN upgraded_at;
ALTER TABLE task_feedback DROP COLUMN whole_body, DROP COLUMN attachments;
