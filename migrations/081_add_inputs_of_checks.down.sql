ALTER TABLE later_heads DROP COLUMN renewal, DROP COLUMN inputs;
ALTER TABLE task_results DROP COLUMN base;
