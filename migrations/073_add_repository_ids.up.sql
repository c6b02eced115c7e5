-- Each service stores the repository of its rows, so that none reads the tables of the monitor. Null: it is not known yet, as in the rows
-- that a service of an earlier release writes. The nil UUID stands for a task without a repository.
ALTER TABLE teams ADD COLUMN repository_id uuid;
ALTER TABLE councils ADD COLUMN repository_id uuid;
ALTER TABLE deployments ADD COLUMN repository_id uuid;
ALTER TABLE assignments ADD COLUMN repository_id uuid;
ALTER TABLE model_calls ADD COLUMN repository_id uuid;

UPDATE teams SET repository_id = coalesce(tasks.repository_id, '00000000-0000-0000-0000-000000000000') FROM tasks WHERE tasks.id = teams.task_id;
UPDATE councils SET repository_id = coalesce(tasks.repository_id, '00000000-0000-0000-0000-000000000000') FROM tasks WHERE tasks.id = councils.task_id;
UPDATE deployments SET repository_id = coalesce(tasks.repository_id, '00000000-0000-0000-0000-000000000000') FROM tasks WHERE tasks.id = deployments.task_id;
UPDATE assignments SET repository_id = coalesce(tasks.repository_id, '00000000-0000-0000-0000-000000000000') FROM tasks WHERE tasks.id = assignments.task_id;
UPDATE model_calls SET repository_id = coalesce(tasks.repository_id, '00000000-0000-0000-0000-000000000000') FROM tasks WHERE tasks.id = model_calls.task_id;
UPDATE deployments SET repository_id = runs.repository_id FROM environment_runs runs WHERE owner_kind = 'run' AND runs.id = owner_id;

CREATE INDEX idx_teams_repository_id ON teams (repository_id, id);
CREATE INDEX idx_councils_repository_id ON councils (repository_id, id);
CREATE INDEX idx_deployments_repository_id ON deployments (repository_id, id);
CREATE INDEX idx_assignments_repository_id ON assignments (repository_id, id);
CREATE INDEX idx_model_calls_repository_id ON model_calls (repository_id, id);

-- A pool belongs to no repository.
CREATE INDEX idx_deployments_unknown_repository ON deployments (id) WHERE repository_id IS NULL AND owner_kind <> 'pool';
