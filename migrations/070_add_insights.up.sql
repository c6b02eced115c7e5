-- The facts behind the insights. They stay when the history and the model calls expire. Sole writer: monitor.

-- How the pull request of an attempt has ended. Null means that a fact is not known.
CREATE TABLE pull_outcomes (
  task_id               uuid NOT NULL,
  attempt               integer NOT NULL,
  repository_id         uuid NOT NULL,
  -- The agent that has submitted its first commit.
  profile               text,
  state                 text CONSTRAINT pull_outcomes_state_known CHECK (state IN ('merged', 'closed')),
  opened_at             timestamptz,
  ended_at              timestamptz,
  -- Whether the merged commits have a change that WHOOSH has not made.
  is_changed            boolean,
  has_requested_changes boolean NOT NULL,
  PRIMARY KEY (task_id, attempt),
  FOREIGN KEY (task_id, attempt) REFERENCES task_attempts (task_id, attempt) ON DELETE CASCADE
);
CREATE INDEX idx_pull_outcomes_ended ON pull_outcomes (ended_at);

-- What the model calls of an attempt have cost on one day in UTC, in millionths of a US dollar. The orchestrator reports it.
CREATE TABLE attempt_costs (
  task_id        uuid NOT NULL,
  attempt        integer NOT NULL,
  day            date NOT NULL,
  repository_id  uuid NOT NULL,
  -- The profile of the first agent on that day.
  profile        text,
  cost           bigint NOT NULL,
  estimated_cost bigint NOT NULL,
  PRIMARY KEY (task_id, attempt, day),
  FOREIGN KEY (task_id, attempt) REFERENCES task_attempts (task_id, attempt) ON DELETE CASCADE
);
CREATE INDEX idx_attempt_costs_day ON attempt_costs (day);

-- How far attempt_costs is complete.
CREATE TABLE attempt_costs_cursor (
  only_row       boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  -- Earlier calls had expired before the first copy, so the cost of an attempt that began earlier is unknown.
  complete_since timestamptz NOT NULL,
  -- The first day that must be read again.
  next_day       date NOT NULL
);

-- The pull_request_state for which pull_outcomes is up to date. Null stands for an open one. Any other text asks for a look at Gitea.
ALTER TABLE task_attempts ADD COLUMN outcome_seen text;
UPDATE task_attempts SET outcome_seen = pull_request_state WHERE branch IS NOT NULL AND pull_request_state IN ('merged', 'closed');
CREATE INDEX idx_task_attempts_outcome_due ON task_attempts (created_at)
  WHERE branch IS NOT NULL AND pull_request IS NOT NULL
    AND outcome_seen IS DISTINCT FROM nullif(nullif(pull_request_state, 'draft'), 'open');

-- Earlier pull requests count as far as their facts are stored. The end of one that a later attempt has replaced was never stored.
INSERT INTO pull_outcomes (task_id, attempt, repository_id, profile, state, opened_at, ended_at, is_changed, has_requested_changes)
SELECT work.task_id, work.attempt, tasks.repository_id, results.profile, work.outcome_seen, results.opened_at,
       coalesce(queue.changed_at, history.ended_at),
       CASE WHEN work.outcome_seen IS DISTINCT FROM 'merged' THEN NULL
            WHEN later.commit = work.seen_head AND later.commit <> work.head AND later.merged_into = '[]'
                 AND NOT later.checks @> '[{"status": "could_not_run"}]' THEN true
            WHEN results.count = 1 AND queue.commits ->> 0 = work.head THEN false END,
       EXISTS (SELECT FROM task_feedback feedback
               WHERE (feedback.task_id, feedback.attempt) = (work.task_id, work.attempt)
                 AND feedback.kind IN ('review', 'line_comment', 'comment')
                 AND feedback.created_at >= date_trunc('second', results.opened_at))
FROM task_attempts work
JOIN tasks ON tasks.id = work.task_id
LEFT JOIN later_heads later ON (later.task_id, later.attempt) = (work.task_id, work.attempt)
LEFT JOIN merge_queue queue ON (queue.task_id, queue.attempt) = (work.task_id, work.attempt) AND queue.state = 'merged'
CROSS JOIN LATERAL (
  SELECT count(*), min(published_at) AS opened_at, (array_agg(agent ORDER BY round))[1] AS profile
  FROM task_results WHERE (task_id, attempt) = (work.task_id, work.attempt) AND outcome = 'done'
) results
CROSS JOIN LATERAL (
  SELECT CASE work.outcome_seen WHEN 'merged' THEN min(at) ELSE max(at) END AS ended_at
  FROM monitor_history
  WHERE life = 'task' AND life_id = work.task_id::text AND input ->> 'type' = 'pull_request'
    AND input ->> 'attempt' = work.attempt::text AND input -> 'pullRequest' ->> 'state' = work.outcome_seen
) history
WHERE work.branch IS NOT NULL AND work.pull_request IS NOT NULL AND tasks.repository_id IS NOT NULL
  AND (work.outcome_seen IS NOT NULL OR work.attempt < tasks.attempt);
