ALTER TABLE task_attempts DROP COLUMN seen_head, DROP COLUMN seen_head_at, DROP COLUMN earlier_head, DROP COLUMN seen_base;
