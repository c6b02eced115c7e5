ALTER TABLE teams DROP COLUMN repository_id;
ALTER TABLE councils DROP COLUMN repository_id;
ALTER TABLE deployments DROP COLUMN repository_id;
ALTER TABLE assignments DROP COLUMN repository_id;
ALTER TABLE model_calls DROP COLUMN repository_id;
