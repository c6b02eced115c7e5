ALTER TABLE task_attempts
  -- The round and status of the team, from its newest event. Null before the first one.
  ADD COLUMN team_state jsonb,
  -- What the monitor has written to the pull request: digests of title and text, the draft mark, statuses, the request for a review.
  ADD COLUMN pull_request_shown jsonb;
