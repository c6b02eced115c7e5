-- The lines `@whoosh allow PATH…` that the comments of an attempt have now. Sole writer: monitor.
ALTER TABLE task_attempts ADD COLUMN consents jsonb;
