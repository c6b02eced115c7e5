/** Helpers for tests of the main workflow: add a repository, open issues, wait for states. */
import { GiteaRefusal, until } from '@whoosh/testkit';
import { type backbeat, type councils, type deployments, type tasks, type teams } from '@whoosh/contracts';
import { BRIEF, TASK, TASK_FILE } from './gitea.ts';
import { type RunningWhoosh, type WhooshClients } from './running-whoosh.ts';

export const REPOSITORY = 'acme/orders';
/** The agents of the dev run. Wait for all of them, so that each run composes its team from the same candidates. */
const FLEET = 8;

interface Items<Item> {
  readonly items: readonly Item[];
}

/** @param settings further fields of the request */
export async function addRepository(whoosh: WhooshClients, settings: object = {}): Promise<void> {
  const add = () => whoosh.rest.send('POST', '/api/v1/repositories', { full_name: REPOSITORY, ...settings });
  // The monitor may still be starting, or be slow. A second request for the same repository gets 409.
  const answer = await until(
    async () => {
      const given = await add();
      return ![503, 504].includes(given.status) && given;
    },
    { timeoutMs: 90_000, everyMs: 500, describe: 'the monitor answers' },
  );
  if (![200, 201, 409].includes(answer.status))
    throw new Error(`adding ${REPOSITORY}: ${answer.status} ${answer.error}`);
  await until(
    async () =>
      (await whoosh.rest.get<Items<{ sync_status: string }>>('/api/v1/repositories')).items.some(
        ({ sync_status: status }) => status === 'active',
      ),
    { timeoutMs: 90_000, describe: `${REPOSITORY} is active` },
  );
}

interface FleetAgent {
  readonly source: string;
  readonly status: string;
  readonly activity: string;
  readonly agent_id: string;
  readonly last_claim: { readonly beat_index: number } | null;
}

export function fleetOnline(whoosh: WhooshClients): Promise<unknown> {
  return fleetIs(whoosh, 'online', ({ status }) => status === 'online');
}

/** With the workload of `quiet-fleet.yaml`, an agent that is idle for longer than this has done its only task. */
const FIRST_IDLE_BEATS_MAX = 8;

export function fleetIdle(whoosh: WhooshClients): Promise<unknown> {
  const idleSince = new Map<string, number>();
  const isIdle = ({ status, activity, agent_id: id, last_claim: claim }: FleetAgent) => {
    if (status !== 'online' || activity !== 'idle' || claim === null) return idleSince.delete(id) && false;
    const since = idleSince.get(id) ?? claim.beat_index;
    idleSince.set(id, since);
    return claim.beat_index - since > FIRST_IDLE_BEATS_MAX;
  };
  return fleetIs(whoosh, 'idle', isIdle);
}

function fleetIs(whoosh: WhooshClients, what: string, is: (agent: FleetAgent) => boolean): Promise<unknown> {
  const fleet = async () =>
    (await whoosh.rest.get<Items<FleetAgent>>('/api/v1/agents?limit=200')).items.filter(
      ({ source }) => source === 'registered',
    );
  return until(async () => (await fleet()).filter(is).length >= FLEET, {
    timeoutMs: 60_000,
    everyMs: 200,
    describe: `${FLEET} agents of the fleet are ${what}`,
  });
}

const INVALID_ISSUE_TITLE = 'Invalid issue';

/** Gives the issues with that title labels of an unknown form, in a list or alone. */
function breakInvalidIssues(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(breakInvalidIssues);
  const { title } = (json ?? {}) as { title?: unknown };
  return title === INVALID_ISSUE_TITLE ? { ...(json as object), labels: [{ id: 'none', name: null }] } : json;
}

/** Opens an issue in each repository that WHOOSH cannot read. Needs `hasGiteaProxy`. */
export async function openInvalidIssues(whoosh: RunningWhoosh): Promise<void> {
  whoosh.giteaProxy().intercept(async (_request, forward) => {
    const response = await forward();
    return { ...response, body: breakInvalidIssues(response.body) };
  });
  for (const repository of [REPOSITORY, 'acme/storefront'])
    await whoosh.gitea.open(repository, { ...TASK, title: INVALID_ISSUE_TITLE });
}

export async function openBrief(whoosh: WhooshClients): Promise<number> {
  return (await whoosh.gitea.open(REPOSITORY, BRIEF)).number;
}

/** @param file the built-in agent creates it. Without another name, a second task changes nothing after the merge of the first one. */
export async function openTask(whoosh: WhooshClients, file: string = TASK_FILE): Promise<number> {
  const issue = { ...TASK, body: TASK.body.replace(TASK_FILE, file) };
  return (await whoosh.gitea.open(REPOSITORY, issue)).number;
}

export async function taskOf(
  whoosh: WhooshClients,
  number: number,
  fullName: string = REPOSITORY,
): Promise<tasks.TaskView | undefined> {
  const { items } = await whoosh.rest.get<Items<tasks.TaskView>>(`/api/v1/tasks?number=${number}`);
  return items.find(({ repository }) => repository === fullName);
}

export async function councilsOf(
  whoosh: WhooshClients,
  taskId: string,
): Promise<readonly councils.CouncilView[]> {
  return (await whoosh.rest.get<Items<councils.CouncilView>>('/api/v1/councils?limit=200')).items.filter(
    (council) => council.task_id === taskId,
  );
}

export async function teamsOf(whoosh: WhooshClients, taskId: string): Promise<readonly teams.TeamView[]> {
  return (await whoosh.rest.get<Items<teams.TeamView>>('/api/v1/teams?limit=200')).items.filter(
    (team) => team.task_id === taskId,
  );
}

export async function deploymentsOf(
  whoosh: WhooshClients,
  ownerId: string,
): Promise<readonly deployments.DeploymentView[]> {
  return (
    await whoosh.rest.get<Items<deployments.DeploymentView>>('/api/v1/deployments?limit=200')
  ).items.filter((deployment) => deployment.owner_id === ownerId);
}

/** Resolves with the council of an issue once it has this status. */
export async function councilBecomes(
  whoosh: WhooshClients,
  number: number,
  status: councils.CouncilView['status'],
  timeoutMs = 120_000,
  fullName: string = REPOSITORY,
): Promise<councils.CouncilView> {
  let last: councils.CouncilView | undefined;
  const reached = until(
    async () => {
      const task = await tolerant(() => taskOf(whoosh, number, fullName));
      last = task === undefined ? undefined : (await tolerant(() => councilsOf(whoosh, task.id)))?.[0];
      return last?.status === status;
    },
    {
      timeoutMs,
      everyMs: 250,
      describe: () =>
        `the council of #${number} is ${status}; it is ${last?.status ?? 'not there'} (${last?.reason ?? 'no reason'})`,
    },
  );
  await reached.catch(async (cause: unknown) => {
    throw new Error(`${String(cause)}\n${await dissentIn(whoosh, last?.id)}`, { cause });
  });
  return last as councils.CouncilView;
}

/** Lists the votes against artifacts, with their reasons. */
async function dissentIn(whoosh: WhooshClients, councilId: string | undefined): Promise<string> {
  const { rows } = await whoosh.database.query<Record<'kind' | 'version' | 'role' | 'reason', string>>(
    `select kind, version, votes.role, reason from council_votes votes join council_artifacts artifacts
     on artifacts.id = artifact_id where artifacts.council_id = $1 and vote = 'no' order by cast_at`,
    [councilId],
  );
  return rows.map(({ kind, version, role, reason }) => `${kind} ${version}, ${role}: ${reason}`).join('\n');
}

export async function teamBecomes(
  whoosh: WhooshClients,
  number: number,
  statuses: readonly teams.TeamView['status'][],
  timeoutMs = 120_000,
): Promise<teams.TeamView> {
  let last: teams.TeamView | undefined;
  await until(
    async () => {
      const task = await tolerant(() => taskOf(whoosh, number));
      last = task === undefined ? undefined : (await tolerant(() => teamsOf(whoosh, task.id)))?.[0];
      return last !== undefined && statuses.includes(last.status);
    },
    {
      timeoutMs,
      everyMs: 250,
      describe: () =>
        `the team of #${number} is ${statuses.join(' or ')}; it is ${last?.status ?? 'not there'} (${last?.reason ?? 'no reason'})`,
    },
  );
  return last as teams.TeamView;
}

/** Resolves with the task of an issue once its pull request waits for a person. */
export async function pullRequestReady(
  whoosh: WhooshClients,
  number: number,
  timeoutMs = 180_000,
  fullName: string = REPOSITORY,
): Promise<tasks.TaskView & { pull_request: tasks.PullRequestView }> {
  let last: tasks.TaskView | undefined;
  await until(
    async () => {
      last = await tolerant(() => taskOf(whoosh, number, fullName));
      return last?.status === 'in_review' && last.pull_request?.state === 'open';
    },
    {
      timeoutMs,
      everyMs: 250,
      describe: () =>
        `the pull request of #${number} is ready; the task is ${last?.status ?? 'not there'}, the pull request ${last?.pull_request?.state ?? 'not there'} (${last?.result?.reason ?? 'no reason'})`,
    },
  );
  return last as tasks.TaskView & { pull_request: tasks.PullRequestView };
}

/** Merges as a developer does. Gitea answers 405 while it checks for a conflict, which it does again after each other merge. */
export async function merge(whoosh: WhooshClients, pullRequest: number): Promise<void> {
  let refusal = '';
  const isMerged = async () => {
    try {
      await whoosh.gitea.send('POST', `/repos/${REPOSITORY}/pulls/${pullRequest}/merge`, { Do: 'merge' });
      return true;
    } catch (cause) {
      if (!(cause instanceof GiteaRefusal) || cause.status !== 405) throw cause;
      refusal = cause.message;
      return false;
    }
  };
  await until(isMerged, {
    timeoutMs: 60_000,
    everyMs: 250,
    describe: () => `pull request #${pullRequest} is merged (${refusal})`,
  });
}

/** The gateway can answer 503 while a process restarts. Then the test waits instead of failing. */
async function tolerant<T>(ask: () => Promise<T>): Promise<T | undefined> {
  return ask().catch(() => undefined);
}

/** Collects BarReports like any other subscriber. */
export function collectReports(whoosh: WhooshClients): { readonly heard: backbeat.BarReport[] } {
  const heard: backbeat.BarReport[] = [];
  whoosh.nats.subscribe(`backbeat.${whoosh.cluster}.report`, {
    callback: (_error, message) => void heard.push(message.json<backbeat.BarReport>()),
  });
  return { heard };
}
