/** Makes requests for every operation of the OpenAPI document. An operation or parameter that is unknown here is an error. */
import { randomUUID } from 'node:crypto';
import { type EntityName, type Ids, MARKER, PRIVATE } from './scene.ts';

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required: boolean;
  readonly schema: { readonly type?: string; readonly enum?: readonly string[] };
}

export interface Operation {
  readonly operationId: string;
  readonly method: string;
  readonly path: string;
  readonly description?: string;
  readonly parameters?: readonly Parameter[];
  /** Empty for an operation that needs no token. */
  readonly security?: readonly unknown[];
  readonly responses: Readonly<Record<string, unknown>>;
}

export interface Answer {
  readonly status: number;
  readonly text: string;
}

export async function readOperations(base: string): Promise<Operation[]> {
  const { paths } = (await (await fetch(`${base}/openapi.json`)).json()) as {
    paths: Record<string, Record<string, Omit<Operation, 'method' | 'path'>>>;
  };
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, rest]) => ({ ...rest, method: method.toUpperCase(), path })),
  );
}

/** The values to try for each parameter. A parameter with a fixed set of values gets all of them. */
function valuesByName(ids: Ids): Readonly<Record<string, readonly string[]>> {
  const { agent, artifact, ...withHistory } = ids;
  const today = new Date().toISOString().slice(0, 10);
  const unowned = [NO_ID];
  return {
    repoID: [ids.repository],
    projectID: [ids.repository],
    taskID: [ids.task, ids.brief],
    briefID: [ids.brief],
    councilID: [ids.council],
    artifactID: [artifact],
    teamID: [ids.team],
    agentID: [agent],
    deploymentID: [ids.deployment],
    runID: [ids.run],
    entityID: Object.values(withHistory),
    assignmentID: unowned,
    operationID: unowned,
    pictureID: unowned,
    id: ['1'],
    taskNumber: ['1'],
    name: ['NPM_TOKEN'],
    key: ['key'],
    commit: ['a'.repeat(40)],
    digest: ['a'.repeat(64)],
    ucxlAddr: [`ucxl://${agent}:eng-lead@acme.${MARKER}:${ids.task}/*^/notes.md`],

    repository_id: [ids.repository],
    repository_ids: [ids.repository],
    repository: [PRIVATE],
    task_id: [ids.task, ids.brief],
    brief_id: [ids.brief],
    owner_id: [ids.team, ids.council, ids.run],
    q: [MARKER],
    number: ['1', '2'],
    role: ['executor'],
    day: [today],
    limit: ['1'],
    before_beat: ['1000000'],
    days: ['7'],
    to: [today],
    profile: ['builtin'],
    after: ['0'],
    version: ['1'],
    consumer: ['monitor'],
    pattern: ['acme/*'],
    service: ['monitor'],
    replica: ['1'],
    via: ['orchestrator'],
  };
}

const NO_ID = '0190f3a0-0000-7000-8000-000000000000';
/** A cursor comes from a page, and the epoch needs a beat. `send` follows a cursor itself. */
const LEFT_OUT = new Set(['cursor', 'before_epoch']);

/** Valid bodies of the changes that a person may make. All other changes are refused before their body is read. */
const BODIES: Readonly<Record<string, object>> = {
  controlUpkeep: { source: 'red-branch', action: 'pause' },
  createIssue: { kind: 'work', title: 'Unwanted' },
  replyToTask: { body: 'Unwanted' },
  runCommand: { number: 2, command: 'plan' },
  setTeamStatus: { status: 'cancelled', reason: 'Unwanted' },
};

/** The paths with their queries: each value of a path parameter, and each value of a query parameter alone. */
export function addressesOf({ operationId, path, parameters = [] }: Operation, ids: Ids): string[] {
  const known = valuesByName(ids);
  const valuesOf = ({ name, schema }: Parameter) => {
    const values = schema.enum ?? (schema.type === 'boolean' ? ['true', 'false'] : known[name]);
    if (values === undefined) throw new Error(`The test has no value for ${name} of ${operationId}.`);
    return values.map(encodeURIComponent);
  };
  let paths = [path];
  for (const one of parameters.filter((parameter) => parameter.in === 'path'))
    paths = paths.flatMap((each) => valuesOf(one).map((value) => each.replace(`{${one.name}}`, value)));
  const queries = parameters
    .filter((one) => one.in === 'query' && !LEFT_OUT.has(one.name))
    .flatMap((one) => valuesOf(one).map((value) => `?${one.name}=${value}`));
  return paths.flatMap((each) => ['', ...queries].map((query) => `${each}${query}`));
}

/** Ids of the same form that name nothing. */
export function unknownIds(ids: Ids): Ids {
  const entries = Object.keys(ids).map((name) => [name, randomUUID()]);
  return Object.fromEntries(entries) as Record<EntityName, string>;
}

export interface Client {
  readonly base: string;
  readonly token: string;
  /** An event stream is read until it contains this text. */
  readonly streamEnd: string;
}

/** Sends one request. Reads a stream from its beginning, and with `limit=1` also the second page of a list. */
export async function send(
  client: Client,
  { method, operationId }: Pick<Operation, 'method' | 'operationId'>,
  address: string,
): Promise<Answer> {
  const hasBody = method === 'POST' || method === 'PUT';
  const response = await fetch(`${client.base}${address}`, {
    method,
    redirect: 'manual',
    headers: {
      authorization: `Bearer ${client.token}`,
      'content-type': 'application/json',
      'last-event-id': '0',
    },
    ...(hasBody && { body: JSON.stringify(BODIES[operationId] ?? {}) }),
    signal: AbortSignal.timeout(30_000),
  });
  const { status } = response;
  if (response.headers.get('content-type')?.startsWith('text/event-stream'))
    return {
      status,
      text: await readUntil(response, operationId === 'streamEvents' ? client.streamEnd : MARKER),
    };
  const text = await response.text();
  const [, cursor] = /"next_cursor":"([^"]+)"/.exec(text) ?? [];
  if (cursor === undefined || !address.includes('limit=1') || address.includes('cursor='))
    return { status, text };
  const next = await send(client, { method, operationId }, `${address}&cursor=${encodeURIComponent(cursor)}`);
  return { status: next.status, text: `${text}\n${next.text}` };
}

async function readUntil(response: Response, end: string): Promise<string> {
  let text = '';
  for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    if (text.includes(end)) return text;
  }
  throw new Error(`The stream has ended without "${end}".`);
}
