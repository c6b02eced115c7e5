ALTER TABLE repositories DROP COLUMN secrets_changed_at;
DROP TABLE repository_secrets;
