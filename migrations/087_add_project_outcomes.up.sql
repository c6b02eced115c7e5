-- The project whose branch a pull request belongs to. The row of its result has the key of the brief, and counts in place of the steps.
ALTER TABLE pull_outcomes ADD COLUMN brief_id uuid, ADD COLUMN brief_attempt integer;

UPDATE pull_outcomes SET brief_id = briefs.task_id, brief_attempt = briefs.attempt
FROM task_attempts work
JOIN tasks ON tasks.id = work.task_id
JOIN briefs ON briefs.task_id::text = tasks.step ->> 'brief_id' AND briefs.project_branch ->> 'name' = work.base_branch
WHERE (work.task_id, work.attempt) = (pull_outcomes.task_id, pull_outcomes.attempt);

CREATE INDEX idx_pull_outcomes_brief ON pull_outcomes (brief_id, brief_attempt) WHERE brief_id IS NOT NULL;
