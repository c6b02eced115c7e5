ALTER TABLE tasks DROP COLUMN branch_prefix;
