-- The place of an attempt's pull request in the merge queue of its base branch. Sole writer: monitor.
CREATE TABLE merge_queue (
  task_id          uuid NOT NULL,
  attempt          integer NOT NULL,
  repository_id    uuid NOT NULL,
  base_branch      text NOT NULL,
  pull_request     integer NOT NULL,
  state            text NOT NULL CONSTRAINT merge_queue_state_known
    CHECK (state IN ('admitted', 'waiting', 'updating', 'checking', 'merging', 'merged', 'removed')),
  reason           text,
  admitted_by      text NOT NULL,
  admitted_at      timestamptz NOT NULL,
  -- Orders the admissions of one second.
  admission_number bigint NOT NULL,
  -- The admissions that hold this entry, and those that earlier entries have used up.
  admissions       jsonb NOT NULL,
  spent            jsonb NOT NULL,
  -- The admitted commit, and then each merge of the base into it.
  commits          jsonb NOT NULL,
  -- The commit of the base that the newest of them contains.
  base_commit      text,
  feedback         integer NOT NULL,
  tries            integer NOT NULL,
  revision         integer NOT NULL,
  changed_at       timestamptz NOT NULL,
  PRIMARY KEY (task_id, attempt),
  FOREIGN KEY (task_id, attempt) REFERENCES task_attempts (task_id, attempt) ON DELETE CASCADE
);
CREATE INDEX merge_queue_repository ON merge_queue (repository_id, base_branch);
CREATE UNIQUE INDEX merge_queue_turn ON merge_queue (repository_id, base_branch) WHERE state IN ('updating', 'checking', 'merging');
