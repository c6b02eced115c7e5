ALTER TABLE council_votes DROP COLUMN is_missing;
ALTER TABLE issue_comments DROP COLUMN notice;
