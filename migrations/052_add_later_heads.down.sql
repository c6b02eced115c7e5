DROP TABLE later_heads;
ALTER TABLE environment_runs DROP COLUMN head;
