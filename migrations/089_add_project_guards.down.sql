ALTER TABLE brief_points DROP COLUMN answer;
ALTER TABLE briefs DROP COLUMN is_guard;
