-- A finished reproduction waits for a person.
DROP INDEX idx_tasks_unfinished;
CREATE INDEX idx_tasks_unfinished ON tasks (id)
  WHERE kind = 'brief' OR brief IS NOT NULL OR state_reason = 'reproduction'
    OR (kind <> 'other' AND status NOT IN ('completed', 'cancelled'))
    OR ((not_started IS NOT NULL OR stuck IS NOT NULL) AND (issue_state = 'open' OR status NOT IN ('completed', 'cancelled')));
