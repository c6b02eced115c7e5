-- The members of a council work in turns, and its plan is validated. Sole writer: council.

-- Councils of the version before name councils_task_attempt_key in ON CONFLICT, so further councils must fit this key.
COMMENT ON COLUMN councils.attempt IS 'The attempt of the task, plus 100000 for each earlier plan number of this attempt';

-- What the council knows about the question of its brief.
ALTER TABLE councils
  ADD COLUMN question_state text CONSTRAINT councils_question_state_known CHECK (question_state IN ('open', 'answered', 'closed')),
  ADD COLUMN question_answer_by timestamptz;

ALTER TABLE council_agents
  -- Its agent waits for a slot.
  ADD COLUMN is_queued boolean NOT NULL DEFAULT false,
  -- The round and phase in which its turn has timed out last, such as '1 propose'.
  ADD COLUMN skipped_in text;

ALTER TABLE council_artifacts
  -- The round and phase in which it was added.
  ADD COLUMN added_in text,
  ADD COLUMN problems jsonb NOT NULL DEFAULT '[]';

ALTER TABLE council_answers
  ADD COLUMN has_objection boolean,
  ADD COLUMN objects_to jsonb,
  ADD COLUMN points jsonb;

-- A member of a council holds a slot of its profile only during its turn. Sole writer: orchestrator.
ALTER TABLE deployments
  ADD COLUMN turn text CONSTRAINT deployments_turn_known CHECK (turn IN ('requested', 'queued', 'working'));
