-- The project is done, so later tasks get its decisions and its acceptance tests. Projects that ended earlier keep false.
ALTER TABLE briefs ADD COLUMN is_guard boolean NOT NULL DEFAULT false;

-- What the members of the council have answered, as plain text.
ALTER TABLE brief_points ADD COLUMN answer text;
