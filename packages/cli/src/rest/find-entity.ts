/** Finds what a user names on the command line. */
import type { agents, briefs, gateway, repositories, taskDetails, tasks } from '@whoosh/contracts';
import { repositoryName } from '@whoosh/stdx/repository-name';
import { someNames } from '../domain/words.ts';
import { CliError, EXIT } from '../cli-error.ts';
import { parseReference, type Reference } from '../domain/reference.ts';
import { type RestClient } from './rest-client.ts';

const REPOSITORIES_MAX = 1_000;
/** A pull request is searched in the newest tasks only, because tasks are listed by the number of the issue. */
const TASKS_SEARCHED_MAX = 400;

type Repository = repositories.RepositoryView;
type Task = tasks.TaskView;
type IssueName = { readonly repository: string | undefined; readonly number: number };
export type LimitedSession = gateway.Session & {
  readonly repositories: NonNullable<gateway.Session['repositories']>;
};

export async function findRepository(
  rest: RestClient,
  text: string | undefined,
  hint = 'Use --repo OWNER/NAME',
): Promise<Repository> {
  const name = text === undefined ? undefined : checkedName(text);
  const all = await rest.list<Repository>('/api/v1/repositories', { limit: REPOSITORIES_MAX });
  const added = all.filter(({ removed_at: removedAt }) => removedAt === null);
  const [only, ...others] = name === undefined ? added : added.filter((one) => isSame(one.full_name, name));
  if (only !== undefined && others.length === 0) return only;
  if (only === undefined && isLimited(await findSession(rest)))
    throw new CliError(
      name === undefined ? EXIT.usage : EXIT.notFound,
      `WHOOSH has no repository ${name === undefined ? '' : `${name} `}that you may read. Ask an administrator.`,
    );
  if (name !== undefined)
    throw new CliError(
      EXIT.notFound,
      `WHOOSH does not know ${name}. Add it with \`whoosh repos add ${name}\`.`,
    );
  const names = someNames(added);
  throw new CliError(
    EXIT.usage,
    only === undefined
      ? 'There is no repository yet. Add one with `whoosh repos add OWNER/NAME`.'
      : `Which repository? ${hint}. WHOOSH has ${names}.`,
  );
}

/** Accepts an address too. */
export function checkedName(text: string): string {
  const name = repositoryName(text);
  if (name !== undefined) return name;
  throw new CliError(EXIT.usage, `${text} names no repository. Use OWNER/NAME, or its address.`);
}

/** For a command that takes an issue, and so has no --repo. */
export function findRepositoryOfIssue(
  rest: RestClient,
  { repository, number }: IssueName,
): Promise<Repository> {
  return findRepository(rest, repository, `Write OWNER/NAME#${number}`);
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

export async function findTask(rest: RestClient, text: string): Promise<Task> {
  const reference = checkedReference(text);
  if (reference.kind === 'id') return await rest.get<Task>(`/api/v1/tasks/${reference.id}`);
  const found = reference.kind === 'issue' ? await taskOfIssue(rest, reference) : undefined;
  if (found !== undefined) return found;
  throw new CliError(
    EXIT.notFound,
    `WHOOSH has no task for ${text}. Only an issue with a label such as bzzz-task, or a request to WHOOSH, has one. A new one appears after some seconds, or when \`whoosh repos\` shows its repository as active.`,
  );
}

/** Undefined for other tasks, for a brief that has no stage, and with an older gateway. */
export async function findBrief(
  rest: RestClient,
  { id, brief }: Task,
): Promise<briefs.BriefView | undefined> {
  if (brief === undefined) return undefined;
  return await rest.get<briefs.BriefView>(`/api/v1/briefs/${id}`).catch(unlessMissing);
}

/** Undefined with an older WHOOSH. */
export async function findDetails(
  rest: RestClient,
  id: string,
): Promise<taskDetails.TaskDetails | undefined> {
  return await rest.get<taskDetails.TaskDetails>(`/api/v1/tasks/${id}/details`).catch(unlessMissing);
}

/** Undefined with an older WHOOSH. */
export async function findSession(rest: RestClient): Promise<gateway.Session | undefined> {
  return await rest.get<gateway.Session>('/api/v1/session').catch(unlessMissing);
}

/** Whether the person sees only some repositories, and nothing about the installation as a whole. */
export function isLimited(session: gateway.Session | undefined): session is LimitedSession {
  return session !== undefined && session.repositories !== null && session.role !== 'admin';
}

/** What the issue says when a person gives no reason. */
export async function stopReason(rest: RestClient): Promise<string> {
  return `${(await findSession(rest))?.name ?? 'an administrator'} stopped the work`;
}

function unlessMissing(error: unknown): undefined {
  if (error instanceof CliError && error.exitCode === EXIT.notFound) return undefined;
  throw error;
}

/** The task of an issue, or the one whose pull request has this number. Undefined when there is none yet. */
export async function taskOfIssue(rest: RestClient, issue: IssueName): Promise<Task | undefined> {
  const { number } = issue;
  const { id: repository_id } = await findRepositoryOfIssue(rest, issue);
  const [task] = await rest.list<Task>('/api/v1/tasks', { repository_id, number, limit: 1 });
  if (task !== undefined) return task;
  const newest = await rest.list<Task>('/api/v1/tasks', { repository_id, limit: TASKS_SEARCHED_MAX });
  return newest.find(({ pull_request: pull }) => pull?.number === number);
}

/** The id of any entity, for its history. */
export async function findEntityId(rest: RestClient, text: string): Promise<string> {
  const reference = checkedReference(text);
  if (reference.kind === 'id') return reference.id;
  if (reference.kind === 'issue') return (await findTask(rest, text)).id;
  return (await rest.get<agents.AgentView>(`/api/v1/agents/${encodeURIComponent(reference.agentId)}`)).id;
}

function checkedReference(text: string): Reference {
  const reference = parseReference(text);
  if (reference !== undefined) return reference;
  throw new CliError(
    EXIT.usage,
    `${text} names nothing. Use OWNER/NAME#NUMBER, the address of an issue, or an id.`,
  );
}
