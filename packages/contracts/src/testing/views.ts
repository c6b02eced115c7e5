import { sha256Hex, truncateUtf8 } from '@whoosh/stdx';
import { AgentSeat, AgentView } from '../agents.ts';
import { BriefView, CriterionView, StepView } from '../briefs.ts';
import { CouncilView } from '../councils.ts';
import { DeploymentView } from '../deployments.ts';
import { BODY_EXCERPT_BYTES_MAX, TaskView, TaskWithBody } from '../tasks.ts';
import { TeamView } from '../teams.ts';

const ID = '01890a5d-ac96-774b-bcce-b302099a8057';
const TASK_ID = '01890a5d-ac96-774b-bcce-b302099a8058';
const OWNER_ID = '01890a5d-ac96-774b-bcce-b302099a8059';
const TIME = '2026-01-02T03:04:05.678Z';

/** An executor in the first round of a team. */
export function agentSeat(more: Partial<AgentSeat> = {}): AgentSeat {
  return AgentSeat.parse({
    agent_id: 'agent-1',
    owner_kind: 'team',
    owner_id: OWNER_ID,
    task_id: TASK_ID,
    role: 'executor',
    round: 1,
    generation: 1,
    has_ended: false,
    ...more,
  });
}

/** A new task for a team. */
export function taskWithBody(more: Partial<TaskWithBody> = {}): TaskWithBody {
  const { id = ID, body = '' } = more;
  const { text: excerpt } = truncateUtf8(body, BODY_EXCERPT_BYTES_MAX);
  return TaskWithBody.parse({
    id,
    source_type: 'gitea',
    external_id: `1#${id}`,
    repository_id: null,
    repository: null,
    number: null,
    title: 'a task',
    body,
    body_excerpt: excerpt,
    body_sha256: sha256Hex(body),
    body_truncated: false,
    url: null,
    labels: [],
    assignees: [],
    author: null,
    kind: 'work',
    issue_state: 'open',
    status: 'open',
    priority: 'medium',
    attempt: 1,
    council_id: null,
    assigned_team_id: null,
    content_revision: sha256Hex(`content of ${id}`),
    removed_at: null,
    revision: 1,
    created_at: TIME,
    updated_at: TIME,
    ...more,
  });
}

/** The same task in the form for events and lists. */
export function taskView(more: Partial<TaskView> = {}): TaskView {
  return TaskView.parse(taskWithBody(more));
}

/** An agent that has registered itself, is online and idle. */
export function agentView(more: Partial<AgentView> = {}): AgentView {
  const { agent_id: agentId = 'agent' } = more;
  return AgentView.parse({
    id: ID,
    agent_id: agentId,
    name: agentId,
    role: null,
    capabilities: [],
    model: null,
    endpoint: null,
    source: 'registered',
    deployment_id: null,
    council_id: null,
    team_id: null,
    status: 'online',
    activity: 'idle',
    epoch: 1,
    last_seen: null,
    last_claim: null,
    revision: 1,
    created_at: TIME,
    updated_at: TIME,
    ...more,
  });
}

/** A deployment for a seat that has not started yet. */
export function deploymentView(more: Partial<DeploymentView> = {}): DeploymentView {
  const { role = 'executor' } = more;
  return DeploymentView.parse({
    id: ID,
    owner_kind: 'team',
    owner_id: OWNER_ID,
    task_id: TASK_ID,
    project: null,
    role,
    slot: 0,
    agent_id: `${role}-deployed`,
    profile_agent_id: null,
    runtime: 'process',
    image: 'test',
    desired: 'present',
    status: 'wanted',
    reason: null,
    attempt: 1,
    generation: 1,
    runtime_ref: null,
    first_claim_at: null,
    healthy_deadline_at: null,
    revision: 1,
    created_at: TIME,
    updated_at: TIME,
    ...more,
  });
}

/** A council without seats that forms. */
export function councilView(more: Partial<CouncilView> = {}): CouncilView {
  const { id = OWNER_ID } = more;
  return CouncilView.parse({
    id,
    council_id: id,
    task_id: TASK_ID,
    attempt: 1,
    project_name: 'acme/rocket',
    title: 'Rocket',
    core_agents: [],
    optional_agents: [],
    strategy: 'core',
    status: 'forming',
    reason: null,
    round: null,
    artifacts: [],
    seat_deadline_at: TIME,
    revision: 1,
    created_at: TIME,
    updated_at: TIME,
    ...more,
  });
}

/** A team whose first round begins, without members. */
export function teamView(more: Partial<TeamView> = {}): TeamView {
  return TeamView.parse({
    id: OWNER_ID,
    task_id: TASK_ID,
    attempt: 1,
    name: 'team',
    project_name: 'acme/rocket',
    strategy: 'minimal_viable',
    status: 'composed',
    deployment_status: 'none',
    confidence: 0.8,
    classification: {
      task_type: 'bug_fix',
      complexity: 0.1,
      risk_level: 'low',
      risk_reasons: [],
      domains: [],
      priority: 'low',
      estimated_effort_hours: 1,
      evidence: [],
    },
    members: [],
    round: { number: 1, role: 'executor', reason: 'test' },
    missing: [],
    reason: null,
    revision: 1,
    created_at: TIME,
    updated_at: TIME,
    ...more,
  });
}

/** A brief whose first council works. */
export function briefView(more: Partial<BriefView> = {}): BriefView {
  return BriefView.parse({
    id: ID,
    attempt: 1,
    repository_id: ID,
    repository: 'acme/orders',
    number: 1,
    title: 'Design Brief: Links',
    url: null,
    stage: 'planning',
    text: 'the council works on the plan',
    needs: [],
    council_id: null,
    council_activity: null,
    question: null,
    plan: null,
    amendment: null,
    project_branch: null,
    result: null,
    milestone_url: null,
    steps: [],
    criteria: [],
    open: [],
    tested_commit: null,
    cost_usd: 0,
    budget_usd: null,
    revision: 1,
    created_at: TIME,
    updated_at: TIME,
    ...more,
  });
}

export function stepView(step: number, more: Partial<StepView> = {}): StepView {
  const names = { step, id: `s${step}`, kind: 'planned', title: `Step ${step}` };
  const work = { status: 'waiting', reason: null, issue: null, task_id: null, pull_request: null };
  return StepView.parse({ ...names, depends_on: [], criteria: [], ...work, ...more });
}

export function criterionView(id: string, more: Partial<CriterionView> = {}): CriterionView {
  return CriterionView.parse({
    id,
    text: `Text of ${id}`,
    by_person: false,
    status: 'unknown',
    evidence: null,
    ...more,
  });
}
