ALTER TABLE task_attempts DROP COLUMN request;
ALTER TABLE task_results DROP COLUMN proof, DROP COLUMN screenshots, DROP COLUMN description;
