/** `whoosh status` and `whoosh doctor`. */
import type { agents, gateway, gitea, repositories, signIn } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { plural } from '@whoosh/stdx';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { diagnose, diagnoseLimited, type Readiness } from '../domain/diagnose.ts';
import { diagnosisText } from '../domain/diagnosis-text.ts';
import { fields } from '../domain/table.ts';
import { attentionOf, countTasks, isInReview, stagesOf } from '../domain/task-state.ts';
import { limitText } from '../domain/words.ts';
import { findSession, isLimited, type LimitedSession } from '../rest/find-entity.ts';
import { tryModels } from './try-models.ts';
import { unfinishedTasks } from './unfinished-tasks.ts';
import { type Run } from './command.ts';

const SHOWN_MAX = 200;
const REVIEWS_MAX = 20;
const REPOSITORIES_MAX = 1_000;

export function addStateCommands(program: Command, run: Run): void {
  run(
    program.command('status').description('show the beat, the agents and the work in progress'),
    showStatus,
  );
  run(
    program.command('doctor').description('check every dependency and setting, and say what to do'),
    examine,
  );
}

async function showStatus({ rest, terminal, print }: Context): Promise<void> {
  const [readiness, session, beat, allAgents, allTasks] = await Promise.all([
    rest.getHealth<Readiness>('/health/ready'),
    findSession(rest),
    rest.get<gateway.BackbeatStatus>('/api/v1/backbeat/status'),
    rest.list<agents.AgentView>('/api/v1/agents', { limit: SHOWN_MAX }),
    unfinishedTasks({ rest, terminal }),
  ]);
  const running = allAgents.filter(({ status, source }) => status === 'online' && source !== 'profile');
  const online = running.filter(({ role }) => role !== 'simulated');
  const simulated = running.length - online.length;
  const working = online.filter(({ activity }) => activity === 'working');
  const counts = countTasks(allTasks);
  const notStarted = counts.not_started === 0 ? '' : `; ${plural(counts.not_started, 'issue')} not started`;
  const plans = allTasks.filter(
    (task) => workRules(task).leadsProject && task.pull_request?.state === 'open',
  );
  const reviews = allTasks.filter(isInReview).slice(0, REVIEWS_MAX);
  const briefs = stagesOf(allTasks);
  const attention = attentionOf(allTasks);
  const failing = Object.entries(readiness.failing ?? {}).map(([service, why]) => `${service}: ${why}`);
  const tempo = beat.connected ? `beat ${beat.beat_index} at ${beat.target_bpm} BPM` : 'no beat arrives';
  print(
    {
      readiness,
      beat,
      agents: { online: online.length, working: working.length, simulated },
      tasks: { ...counts, plans_in_review: plans.length },
      briefs,
      attention,
      ...(isLimited(session) && { limited_to: session.repositories }),
    },
    fields([
      ['WHOOSH', `${readiness.status === 'ready' ? 'ready' : 'not ready'} at ${rest.connection.url}`],
      ['failing', failing.join('; ')],
      ['shown', isLimited(session) ? limitText(session.repositories) : undefined],
      ['BACKBEAT', beat.enabled ? tempo : 'disabled'],
      [
        'agents',
        `${online.length} online, ${working.length} of them working${simulated === 0 ? '' : `, and ${simulated} simulated`}`,
      ],
      ['tasks', `${counts.open} open, ${counts.in_review} of them in review${notStarted}`],
      ...reviews.map(({ pull_request: pull, title, url }): [string, string] => [
        'review',
        `${pull?.url ?? url} ${title}`,
      ]),
      ...briefs.map(({ issue, text }): [string, string] => ['brief', `${issue}: ${text}`]),
      ...attention.map(({ issue, reason }): [string, string] => ['attention', `${issue}: ${reason}`]),
      ['plans', plans.map(({ pull_request: pull }) => `review ${pull?.url}`).join('; ')],
    ]),
  );
  if (readiness.status !== 'ready')
    throw new CliError(EXIT.unavailable, 'WHOOSH is not ready. `whoosh doctor` shows what to do.');
}

async function examine({ rest, terminal, nowMs, print }: Context): Promise<void> {
  // The findings say why, if the session cannot be read.
  const session = await findSession(rest).catch(() => undefined);
  const findings = isLimited(session)
    ? diagnoseLimited(await observeLimited({ rest, terminal }, session))
    : diagnose(await observe({ rest, terminal, nowMs }));
  print(findings, diagnosisText(findings));
  const problems = findings.filter(({ state }) => state === 'problem').map(({ check }) => check);
  if (problems.length > 0)
    throw new CliError(
      EXIT.failed,
      `${plural(problems.length, 'problem')} found. See ${[...new Set(problems)].join(', ')}.`,
    );
}

async function observe({ rest, terminal, nowMs }: Pick<Context, 'rest' | 'terminal' | 'nowMs'>) {
  const { url } = rest.connection;
  const health = await rest.getHealth<gateway.HealthDetails>('/admin/health/details');
  const [beat, models, profiles, all, letters, connection, unfinished, session, signInSettings] =
    await Promise.all([
      rest.get<gateway.BackbeatStatus>('/api/v1/backbeat/status'),
      tryModels({ rest, terminal, nowMs }),
      // Without the database, these lists are missing. The findings about the database say why.
      orEmpty(rest.list<agents.AgentView>('/api/v1/agents', { source: 'profile', limit: SHOWN_MAX })),
      orEmpty(rest.list<repositories.RepositoryView>('/api/v1/repositories', { limit: REPOSITORIES_MAX })),
      orEmpty(rest.list<gateway.DeadLetter>('/api/v1/dead-letters', { limit: SHOWN_MAX })),
      rest.get<gitea.GiteaConnectionView>('/api/v1/gitea').catch(() => undefined),
      orEmpty(unfinishedTasks({ rest, terminal })),
      rest.get<gateway.Session>('/api/v1/session'),
      rest.get<signIn.SignInSettings>('/api/v1/sign-in/settings').catch(() => undefined),
    ]);
  return {
    url,
    session,
    signIn: signInSettings,
    health,
    beat,
    models,
    profiles,
    repositories: all.filter(({ removed_at: removedAt }) => removedAt === null),
    deadLetters: letters.length,
    briefs: stagesOf(unfinished),
    stuck: attentionOf(unfinished),
    rights: connection?.checks ?? [],
    giteaChangeProblem: connection?.change_problem,
    connection,
  };
}

async function observeLimited(
  { rest, terminal }: Pick<Context, 'rest' | 'terminal'>,
  session: LimitedSession,
) {
  const [readiness, beat, all, unfinished] = await Promise.all([
    rest.getHealth<Readiness>('/health/ready'),
    rest.get<gateway.BackbeatStatus>('/api/v1/backbeat/status'),
    orEmpty(rest.list<repositories.RepositoryView>('/api/v1/repositories', { limit: REPOSITORIES_MAX })),
    orEmpty(unfinishedTasks({ rest, terminal })),
  ]);
  return {
    url: rest.connection.url,
    session,
    readiness,
    beat,
    repositories: all.filter(({ removed_at: removedAt }) => removedAt === null),
    briefs: stagesOf(unfinished),
    stuck: attentionOf(unfinished),
  };
}

async function orEmpty<Item>(list: Promise<Item[]>): Promise<Item[]> {
  return await list.catch(() => []);
}
