-- Codes beside sentences. A service of an earlier release does not write them.

-- Sole writer: monitor. It holds only while its "sha256" is that of the body.
ALTER TABLE issue_comments ADD COLUMN notice jsonb;

-- Sole writer: council.
ALTER TABLE council_votes ADD COLUMN is_missing boolean;
UPDATE council_votes SET is_missing = (reason IS NOT DISTINCT FROM 'no vote by the end of the phase');
