DROP TABLE brief_points;

ALTER TABLE briefs
  DROP COLUMN planning,
  DROP COLUMN pulls,
  DROP COLUMN unread,
  DROP COLUMN question,
  DROP COLUMN edited_text,
  DROP COLUMN points_since;
