-- The agents that wait for their model provider at the moment, by their own reports. Sole writer: monitor.
CREATE TABLE provider_waits (
  -- A deployment or an assignment.
  seat_id     uuid PRIMARY KEY,
  generation  integer NOT NULL,
  task_id     uuid NOT NULL REFERENCES tasks (id) ON DELETE CASCADE,
  attempt     integer NOT NULL,
  round       integer NOT NULL,
  role        text NOT NULL,
  reason      text NOT NULL,
  since       timestamptz NOT NULL,
  until       timestamptz,
  reported_at timestamptz NOT NULL
);
CREATE INDEX provider_waits_task ON provider_waits (task_id);

-- The summary of these rows that the events of a task carry, and when its last wait ended.
ALTER TABLE tasks ADD COLUMN provider_wait jsonb, ADD COLUMN provider_wait_ended_at timestamptz;
