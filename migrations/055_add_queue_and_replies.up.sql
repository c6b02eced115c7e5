-- The place among those that wait for the same limit, from 1. Null while it waits for none.
ALTER TABLE deployments ADD COLUMN queue_position integer;
ALTER TABLE assignments ADD COLUMN queue_position integer;

-- Why the agent of the current round cannot start yet, with its position.
ALTER TABLE tasks ADD COLUMN queued jsonb;

-- Whether the answers of this result still have to go into the threads of the pull request.
ALTER TABLE task_results ADD COLUMN replies_due boolean NOT NULL DEFAULT false;
