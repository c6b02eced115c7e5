ALTER TABLE task_attempts
  -- The head of the pull request, also one that no agent has pushed. The time limits for CI count from the moment when the monitor first saw it.
  ADD COLUMN seen_head text,
  ADD COLUMN seen_head_at timestamptz,
  -- The checks of the head before it tell which ones to expect.
  ADD COLUMN earlier_head text,
  -- The tip of the base when the pull request was last read.
  ADD COLUMN seen_base text;

-- The upgrade is no push, so open pull requests do not wait for CI again.
UPDATE task_attempts SET seen_head = head, seen_head_at = created_at, seen_base = ''
WHERE pull_request_state IN ('draft', 'open') AND branch IS NOT NULL;
