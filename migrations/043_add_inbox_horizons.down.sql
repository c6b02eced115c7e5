-- This also drops the triggers.
DROP FUNCTION advance_inbox_horizon CASCADE;
DROP TABLE inbox_horizons;
