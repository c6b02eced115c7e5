-- The state of each task with the code of its reason, and further codes beside sentences. Sole writer: monitor.

-- The three columns are current while state_revision is the revision of the task. A monitor of an earlier release does not write them.
-- The monitor fills them in before it serves, and whenever such a monitor has changed a task.
ALTER TABLE tasks
  ADD COLUMN state text,
  ADD COLUMN state_reason text,
  ADD COLUMN is_blocked boolean,
  ADD COLUMN state_revision integer;
CREATE INDEX idx_tasks_state ON tasks (state, id);
CREATE INDEX idx_tasks_outdated_state ON tasks (id) WHERE state_revision IS DISTINCT FROM revision;

ALTER TABLE task_attempts ADD COLUMN pull_request_draft_causes text[];
