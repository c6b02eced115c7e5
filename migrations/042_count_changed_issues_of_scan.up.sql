-- How many issues the running or the last scan has changed. The reply to a sync request reports it.
ALTER TABLE repositories ADD COLUMN scan_issues_changed integer NOT NULL DEFAULT 0;
