DROP TABLE gesture_checks, gestures;
ALTER TABLE issue_texts DROP COLUMN is_edited;
ALTER TABLE repositories DROP COLUMN gestures_since;
