ALTER TABLE task_results DROP COLUMN recognised;
DROP TABLE base_results;
