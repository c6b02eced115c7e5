import type { agents, deployments, tasks } from '@whoosh/contracts';
import { type Command } from 'commander';
import { type Context } from '../context.ts';
import { brokenPromise, lateStart, openPromise, workText } from '../domain/promises.ts';
import { table } from '../domain/table.ts';
import { type Run } from './command.ts';

type Agent = agents.AgentView;

const AGENTS_MAX = 1_000;
const STARTING_MAX = 200;
const TASKS_MAX = 1_000;

interface Row {
  readonly agent: string;
  readonly state: string;
  readonly promise: string | undefined;
  /** What it says when the agent is not late. */
  readonly open: string;
  readonly isQuiet: boolean;
  readonly issue?: string | undefined;
  readonly view: Agent | deployments.DeploymentView;
}

export function addAgentCommand(program: Command, run: Run): void {
  const command = program.command('agents').description('list agents, and those that break a promise');
  command
    .option('--late', 'only agents that are late or quiet')
    .option('--all', 'also agents that are offline');
  run(command, listAgents);
}

async function listAgents(
  { rest, terminal, print, nowMs }: Context,
  _args: readonly string[],
  { late = false, all = false }: { readonly late?: boolean; readonly all?: boolean },
): Promise<void> {
  const deployed = (status: string) =>
    rest.list<deployments.DeploymentView>('/api/v1/deployments', { status, limit: STARTING_MAX });
  const [views, running, ...starting] = await Promise.all([
    rest.list<Agent>('/api/v1/agents', { limit: AGENTS_MAX }),
    rest.list<tasks.TaskView>('/api/v1/tasks', { status: 'in_progress', limit: TASKS_MAX }),
    deployed('creating'),
    deployed('running'),
  ]);
  const atMs = nowMs();
  const issues = new Map(
    running.flatMap(({ id, repository, number }) =>
      repository === null || number === null ? [] : [[id, `${repository}#${number}`] as const],
    ),
  );
  const rows: Row[] = [
    ...starting.flat().map((view) => ({
      agent: view.agent_id,
      state: `deployment ${view.status}`,
      promise: lateStart(view, atMs),
      open: '–',
      isQuiet: false,
      view,
    })),
    ...views
      .filter(({ source, status }) => source !== 'profile' && (all || status !== 'offline'))
      .map((view) => ({
        agent: view.agent_id,
        state: workText(view),
        promise: brokenPromise(view, atMs),
        open: openPromise(view),
        issue: issues.get(view.last_claim?.task_id ?? ''),
        isQuiet: view.status === 'online' && view.last_claim?.is_quiet === true,
        view,
      })),
  ].filter(({ promise, isQuiet }) => !late || isQuiet || promise !== undefined);
  const lines = rows.map(({ agent, state, issue, promise, open }) => [
    agent,
    issue === undefined ? state : `${issue}: ${state}`,
    promise === undefined ? open : `LATE: ${promise}`,
  ]);
  const empty = late ? 'No agent is late.' : 'No agent runs. A task or brief starts some.';
  print(
    rows.map(({ view, promise, issue }) => ({
      ...view,
      issue: issue ?? null,
      broken_promise: promise ?? null,
    })),
    rows.length === 0 ? empty : table(['AGENT', 'STATE', 'PROMISE'], lines, terminal),
  );
}
