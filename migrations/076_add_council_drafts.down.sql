ALTER TABLE council_answers DROP COLUMN draft;
