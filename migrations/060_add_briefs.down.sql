ALTER TABLE tasks DROP COLUMN brief, DROP COLUMN plan_request, DROP COLUMN step;
DROP TABLE briefs;
