ALTER TABLE repositories DROP COLUMN claim_key;
DROP TABLE task_rounds;
