ALTER TABLE repositories DROP COLUMN scan_issues_changed;
