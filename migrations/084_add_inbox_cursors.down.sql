ALTER TABLE inbox_horizons DROP COLUMN checked_until;
