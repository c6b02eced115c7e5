DROP TABLE install_archive_parts;
DROP TABLE install_archives;
DROP TABLE environment_runs;
DELETE FROM deployments WHERE owner_kind = 'run';
ALTER TABLE deployments DROP CONSTRAINT deployments_task_present;
ALTER TABLE deployments ADD CONSTRAINT deployments_task_present CHECK (task_id IS NOT NULL OR owner_kind = 'pool');
ALTER TABLE deployments DROP CONSTRAINT deployments_owner_kind_known;
ALTER TABLE deployments ADD CONSTRAINT deployments_owner_kind_known CHECK (owner_kind IN ('council', 'team', 'pool'));
