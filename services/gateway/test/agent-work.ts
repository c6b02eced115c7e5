import { agents, CallError, git, proof, tasks, work as contract } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { type RunningGateway, token } from './running-gateway.ts';

const DEPLOYMENT = '0190f3a0-0000-7000-8000-0000000000d1';
const TASK = '0190f3a0-0000-7000-8000-0000000000a1';
const TEAM = '0190f3a0-0000-7000-8000-0000000000e1';
const REPOSITORY = '0190f3a0-0000-7000-8000-0000000000b1';
const AT = '2026-01-01T00:00:00Z';

/** The task and seat of one agent, as monitor and orchestrator return them. A test changes them while the gateway runs. */
export interface AgentWork {
  seat: agents.AgentSeat;
  task: tasks.TaskWithBody;
  rounds: contract.RoundRecord[];
  attachments: contract.Attachment[];
  feedback: contract.Feedback[];
  /** The repositories that the monitor allows besides that of the task. */
  submodules: string[];
  git?: contract.GitFacts;
  /** Why the monitor refuses a push to a person's branch. */
  pushRefusal?: string | undefined;
}

export async function serveAgentWork({ other }: RunningGateway): Promise<AgentWork> {
  const work: AgentWork = {
    seat: agentSeat({ owner_id: TEAM, task_id: TASK, generation: 2 }),
    task: {
      id: TASK,
      source_type: 'gitea',
      external_id: '1#7',
      repository_id: REPOSITORY,
      repository: 'acme/orders',
      number: 7,
      title: 'Add retry',
      body: 'Retry three times.',
      body_excerpt: 'Retry three times.',
      body_sha256: '0'.repeat(64),
      body_truncated: false,
      url: null,
      labels: ['bzzz-task'],
      assignees: [],
      author: 'dev',
      kind: 'work',
      issue_state: 'open',
      status: 'in_progress',
      priority: 'medium',
      attempt: 1,
      council_id: null,
      assigned_team_id: TEAM,
      branch: 'whoosh/7-add-retry',
      content_revision: '0'.repeat(64),
      removed_at: null,
      revision: 1,
      created_at: AT,
      updated_at: AT,
    },
    attachments: [],
    rounds: [],
    feedback: [],
    submodules: [],
  };
  other.serve(agents.getSeat, async () => Promise.resolve(work.seat));
  other.serve(tasks.getTask, async () => Promise.resolve(work.task));
  other.serve(git.getSubmodule, async ({ name, task_id: taskId, branch }) => {
    if (taskId !== TASK || branch !== 'base' || !work.submodules.includes(name))
      throw new CallError('permission_denied', `This agent may not read ${name}.`);
    return Promise.resolve({ repository: name });
  });
  other.serve(proof.listScreenshots, () => Promise.resolve({ items: [] }));
  other.serve(proof.attachScreenshot, () => Promise.resolve({ id: TASK }));
  other.serve(git.getPushRefusal, async () => Promise.resolve({ refusal: work.pushRefusal ?? null }));
  other.serve(contract.getWork, async () => {
    const { id, attempt, repository, number, url, title, body, branch } = work.task;
    return Promise.resolve({
      task_id: id,
      attempt,
      repository: repository ?? '',
      number,
      url,
      title,
      body,
      attachments: work.attachments,
      base_branch: 'main',
      branch: branch ?? '',
      ...(work.git && { git: work.git }),
      pull_request: null,
      feedback: [],
      rounds: work.rounds,
    });
  });
  other.serve(contract.listFeedback, async ({ after }) =>
    Promise.resolve({ items: work.feedback.filter(({ number }) => number > after).slice(0, 1) }),
  );
  await other.flush();
  return work;
}

/** The token that the orchestrator issues to this agent. */
export async function agentToken(role = 'agent', generation = 2): Promise<string> {
  return token(role, { user_id: 'agent-1', deployment_id: DEPLOYMENT, generation });
}
