-- An inbox does not store the events that its consumer ignores, so a missing id does not prove a missed event.
-- The key names a consumer and a publisher. The consumer has stored or ignored all events that were published before the value.
ALTER TABLE inbox_horizons ADD COLUMN checked_until jsonb NOT NULL DEFAULT '{}';
