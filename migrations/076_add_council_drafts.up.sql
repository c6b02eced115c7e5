-- A member's draft of another author's document: {kind, content}. Sole writer: council.
ALTER TABLE council_answers ADD COLUMN draft jsonb;
