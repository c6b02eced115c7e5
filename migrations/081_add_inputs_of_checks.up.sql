-- The base branch and the commit from which the round has taken its rules.
ALTER TABLE task_results ADD COLUMN base jsonb;

ALTER TABLE later_heads
  -- The base and the environment that the checks belong to.
  ADD COLUMN inputs jsonb,
  -- Set when the run replaces the checks and the proof of a round.
  ADD COLUMN renewal jsonb;
