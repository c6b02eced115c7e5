ALTER TABLE tasks DROP COLUMN provider_wait, DROP COLUMN provider_wait_ended_at;
DROP TABLE provider_waits;
