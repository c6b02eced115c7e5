ALTER TABLE briefs DROP COLUMN tested, DROP COLUMN test_run;
ALTER TABLE later_heads DROP COLUMN acceptance;
ALTER TABLE task_results DROP COLUMN acceptance;
