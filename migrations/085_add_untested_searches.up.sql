-- The search for the changes of this result that no test needs. Its run has the id of the result.
ALTER TABLE task_results ADD COLUMN search jsonb;
