import { randomUUID } from 'node:crypto';
import { agents, councils, type tasks, usage } from '@whoosh/contracts';
import { agentView, cloudEventOf } from '@whoosh/contracts/testing';
import { sha256Hex } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { REPO } from './running-monitor.ts';
import { type WorkEnvironment } from './running-work.ts';

const COUNCIL = '018f0000-0000-7000-8000-0000000000c1';
const TIME = '2026-01-01T00:00:00Z';
const PLAN = `# Plan

## Steps

1. Write \`a.md\`.

   \`\`\`md
   # A for @dev
   \`\`\`
2. Write \`b.md\`.
`;
const CONTENTS = { scaffold_plan: PLAN, kickoff_manifest: '{}', gate_tests: 'Feature: a' };

function artifacts(): councils.ArtifactView[] {
  return Object.entries(CONTENTS).map(([kind, content], at) => ({
    id: `018f0000-0000-7000-8000-0000000000a${at}`,
    council_id: COUNCIL,
    kind: kind as councils.ArtifactView['kind'],
    version: 1,
    media_type: 'text/markdown',
    sha256: sha256Hex(content),
    bytes: content.length,
    path: `docs/${kind}.md`,
    ucxl_address: 'ucxl://a',
    author_agent_id: 'lead-1',
    author_role: 'eng-lead',
    ratified: true,
    votes_yes: 1,
    votes_no: 0,
    created_at: TIME,
  }));
}

const councilOf = (task: tasks.TaskView): councils.CouncilView => ({
  id: COUNCIL,
  council_id: COUNCIL,
  task_id: task.id,
  attempt: task.attempt,
  project_name: REPO,
  title: task.title,
  core_agents: [],
  optional_agents: [],
  strategy: 'kickoff',
  status: 'completed',
  reason: null,
  round: null,
  artifacts: artifacts(),
  seat_deadline_at: TIME,
  revision: 9,
  created_at: TIME,
  updated_at: TIME,
});

export interface PlayedCouncil {
  /** The coding agents that the orchestrator knows. */
  profiles: agents.AgentView[];
}

/** Answers the calls of the monitor to the council service and the orchestrator. */
export function playCouncil(on: WorkEnvironment): PlayedCouncil {
  const { bus } = on.environment;
  const played = { profiles: [agentView({ agent_id: 'profile:builtin', source: 'profile' })] };
  bus.serve(agents.listAgents, async () => ({
    items: played.profiles,
    next_cursor: null,
    discovered_count: 0,
  }));
  const tokens = { input: 1, cache_read: 0, cache_write: 0, output: 1 };
  const spent = { calls: 1, tokens, cost_usd: 0.25, items: [], budgets: [] };
  bus.serve(usage.usageSummary, async () => spent);
  bus.serve(councils.getCouncil, async () => councilOf(await on.task()));
  bus.serve(councils.getArtifact, async ({ artifact_id: id }) => {
    const found = artifacts().find((artifact) => artifact.id === id)!;
    return { ...found, content: CONTENTS[found.kind as keyof typeof CONTENTS] };
  });
  return played;
}

/** Opens issue 1 as a brief, and publishes that its council has completed. */
export async function completeCouncil(on: WorkEnvironment, beforeItsEnd = () => {}): Promise<void> {
  const issue = { title: 'Design Brief: Links', labels: ['chorus-entrypoint'] };
  await on.environment.dev.createIssue(REPO, issue);
  await until(async () => (await on.task())?.kind === 'brief', { describe: 'the brief' });
  const task = await on.task();
  const { sql, bus } = on.environment;
  await sql.query(
    "insert into councils (id, task_id, attempt, project_name, title, strategy, status, seat_deadline_at, created_at, updated_at) values ($1, $2, 1, 'p', 't', 'k', 'completed', now(), now(), now())",
    [COUNCIL, task.id],
  );
  beforeItsEnd();
  const change = { from: 'active', to: 'completed', reason: 'test', by: 'test' };
  const data = { ...councilOf(task), change };
  const event = cloudEventOf(councils.councilCompleted, { id: randomUUID(), subject: COUNCIL, data });
  await bus.publishToStream(councils.councilCompleted.subject.at({ id: COUNCIL }), event, { id: event.id });
}
