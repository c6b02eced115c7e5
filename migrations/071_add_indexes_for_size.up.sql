-- No list, job or step of a task reads more rows when more work is finished.

-- The indexes of unfinished work stay small. Their conditions are repeated in the queries.
CREATE INDEX idx_tasks_unfinished ON tasks (id)
  WHERE kind = 'brief' OR brief IS NOT NULL
    OR (kind <> 'other' AND status NOT IN ('completed', 'cancelled'))
    OR ((not_started IS NOT NULL OR stuck IS NOT NULL) AND (issue_state = 'open' OR status NOT IN ('completed', 'cancelled')));
CREATE INDEX idx_tasks_not_completed ON tasks (id) WHERE status <> 'completed' OR kind = 'brief' OR brief IS NOT NULL;
CREATE INDEX idx_tasks_not_ended ON tasks (id) WHERE status NOT IN ('completed', 'cancelled');
CREATE INDEX idx_tasks_not_ended_of_repository ON tasks (repository_id) WHERE status NOT IN ('completed', 'cancelled');
CREATE INDEX idx_task_attempts_open ON task_attempts (base_branch) WHERE pull_request_state IN ('draft', 'open');
CREATE INDEX idx_agents_listed ON agents (id) WHERE removed_at IS NULL;
CREATE INDEX idx_deployments_pool ON deployments (id) WHERE owner_kind = 'pool' AND desired = 'present';

-- Filters and joins that had no index.
CREATE INDEX idx_tasks_number ON tasks (number, repository_id);
CREATE INDEX idx_tasks_kind ON tasks (kind, id);
CREATE INDEX idx_task_attempts_head ON task_attempts (head) WHERE head IS NOT NULL;
CREATE INDEX idx_task_attempts_seen_head ON task_attempts (seen_head) WHERE seen_head IS NOT NULL;
CREATE INDEX idx_issue_comments_updated_at ON issue_comments (updated_at);
CREATE INDEX idx_team_assignments_team ON team_assignments (team_id);
CREATE INDEX idx_agents_deployment ON agents (deployment_id) WHERE deployment_id IS NOT NULL;
CREATE INDEX idx_assignments_agent ON assignments (agent_id, id);
CREATE INDEX idx_assignments_status ON assignments (status, id);
CREATE INDEX idx_model_calls_repository ON model_calls (repository, reserved_at);

-- These indexes get the order in which their rows are read.
DROP INDEX idx_tasks_status;
CREATE INDEX idx_tasks_status ON tasks (status, id);
DROP INDEX idx_tasks_repository_id;
CREATE INDEX idx_tasks_repository_id ON tasks (repository_id, id);
DROP INDEX idx_teams_status;
CREATE INDEX idx_teams_status ON teams (status, id);
DROP INDEX idx_councils_status;
CREATE INDEX idx_councils_status ON councils (status, id);
DROP INDEX idx_deployments_status;
CREATE INDEX idx_deployments_status ON deployments (status, id);
DROP INDEX idx_deployments_owner;
CREATE INDEX idx_deployments_owner ON deployments (owner_id, owner_kind);
DROP INDEX idx_team_assignments_agent_id;
CREATE INDEX idx_team_assignments_agent_id ON team_assignments (agent_id, assigned_at);
