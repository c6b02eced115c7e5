ALTER TABLE deployments DROP COLUMN turn;
ALTER TABLE council_answers DROP COLUMN has_objection, DROP COLUMN objects_to, DROP COLUMN points;
ALTER TABLE council_artifacts DROP COLUMN added_in, DROP COLUMN problems;
ALTER TABLE council_agents DROP COLUMN is_queued, DROP COLUMN skipped_in;
ALTER TABLE councils DROP COLUMN question_state, DROP COLUMN question_answer_by;
COMMENT ON COLUMN councils.attempt IS NULL;
