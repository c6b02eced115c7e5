/**
 * The built-in coding agent: it writes the file that the order names, with the content of its code block. Otherwise it asks a question. In a
 * council, it writes the artifacts from templates. It speaks the Agent Client Protocol over stdio, so the agent host runs it like every other coding agent. It calls no model.
 */
import { randomUUID } from 'node:crypto';
import { access, mkdir, readFile, realpath, writeFile } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { dirname, join, sep } from 'node:path';
import { Readable, Writable } from 'node:stream';
import {
  agent,
  type AgentContext,
  methods,
  ndJsonStream,
  PROTOCOL_VERSION,
  RequestError,
  type RequestPermissionRequest,
} from '@agentclientprotocol/sdk';
import { type CouncilOrder } from './domain/council-order.ts';
import { type Assignment, type FileOrder, readPrompt, verdictOn, writtenFile } from './domain/file-order.ts';

interface Session {
  readonly folder: string;
  /** Of the last prompt with an order. */
  result?: object;
}

const sessions = new Map<string, Session>();

const connection = agent({ name: 'whoosh-builtin' })
  .onRequest(methods.agent.initialize, () => ({
    protocolVersion: PROTOCOL_VERSION,
    agentInfo: { name: 'whoosh-builtin', version: '0.1.0' },
  }))
  .onRequest(methods.agent.session.new, ({ params }) => {
    const sessionId = randomUUID();
    sessions.set(sessionId, { folder: params.cwd });
    return { sessionId };
  })
  .onNotification(methods.agent.session.cancel, () => undefined)
  .onRequest(methods.agent.session.prompt, async ({ params, client }) => {
    const { sessionId, prompt } = params;
    const session = sessions.get(sessionId);
    if (session === undefined) throw RequestError.resourceNotFound(sessionId);
    const text = prompt.map((part) => (part.type === 'text' ? part.text : '')).join('\n');
    const council = text.includes('<council-') ? (await councilOrders()).readCouncilOrder(text) : undefined;
    const message =
      council === undefined
        ? `\`\`\`json\n${JSON.stringify(await work(client, sessionId, session, text))}\n\`\`\``
        : await workInCouncil(client, sessionId, session.folder, council);
    await client.notify(methods.client.session.update, {
      sessionId,
      update: { sessionUpdate: 'agent_message_chunk', content: { type: 'text', text: message } },
    });
    return { stopReason: 'end_turn' };
  })
  .connect(
    ndJsonStream(Writable.toWeb(process.stdout), Readable.toWeb(process.stdin) as ReadableStream<Uint8Array>),
  );

flushCompileCache();
await connection.closed;
process.exit(0);

/** Loaded only for councils: it takes as long as the rest of this program. */
function councilOrders() {
  return import('./domain/council-order.ts');
}

/** The result of a round of a team. */
async function work(
  client: AgentContext,
  sessionId: string,
  session: Session,
  text: string,
): Promise<object> {
  const assignment = readPrompt(text);
  const { folder, result } = session;
  // A prompt about failed checks has no order of its own. This agent cannot repair anything.
  if (!assignment.hasOrder && assignment.points.length === 0 && result !== undefined) return result;
  session.result = await resultOf(client, sessionId, folder, assignment);
  return session.result;
}

async function resultOf(
  client: AgentContext,
  sessionId: string,
  folder: string,
  assignment: Assignment,
): Promise<object> {
  const { kind, file, fromPoint } = assignment;
  if (kind === 'review') return await review(folder, file);
  if (file === undefined) return { ...question(), answers: answersTo(assignment) };
  const isNew = await access(join(folder, file.path)).then(
    () => false,
    () => true,
  );
  const answers = answersTo(assignment);
  if (!(await write(client, sessionId, folder, file)))
    return {
      outcome: 'question',
      summary: `May I write ${file.path}? The permission was rejected.`,
      answers,
    };
  return { outcome: 'done', ...writtenFile(file.path, { isNew, fromPoint }), answers };
}

/** Writes, reads and judges the artifacts of a council. */
async function workInCouncil(
  client: AgentContext,
  sessionId: string,
  folder: string,
  order: CouncilOrder,
): Promise<string> {
  const { councilAnswer, filesToWrite } = await councilOrders();
  for (const file of filesToWrite(order)) await write(client, sessionId, folder, file);
  const contents = await Promise.all(
    order.kinds.map(async (kind) => {
      const content = await readFile(join(folder, order.files[kind]), 'utf8').catch(() => '');
      return [kind, content] as const;
    }),
  );
  return councilAnswer(order, new Map(contents));
}

function answersTo({ points }: Assignment): object[] {
  return points.map(({ number, hasFile }) => ({
    feedback: number,
    answer: hasFile ? 'fixed' : 'declined',
    text: hasFile
      ? 'The file has this content now.'
      : 'The built-in agent can only write the content of a code block.',
  }));
}

async function review(folder: string, file: FileOrder | undefined): Promise<object> {
  return verdictOn(file, file && (await readFile(join(folder, file.path), 'utf8').catch(() => undefined)));
}

function question(): object {
  return {
    outcome: 'question',
    summary:
      'Which file should I write? Name its path, and put its content into a code block. The built-in agent can do nothing else.',
  };
}

/** Returns false when the host rejects it. */
async function write(
  client: AgentContext,
  sessionId: string,
  folder: string,
  { path, content }: FileOrder,
): Promise<boolean> {
  const toolCallId = randomUUID();
  const target = join(folder, path);
  const toolCall = {
    toolCallId,
    title: `Write ${path}`,
    kind: 'edit' as const,
    locations: [{ path: target }],
  };
  await client.notify(methods.client.session.update, {
    sessionId,
    update: { sessionUpdate: 'tool_call', status: 'in_progress', ...toolCall },
  });
  const request: RequestPermissionRequest = {
    sessionId,
    toolCall,
    options: [
      { optionId: 'yes', name: 'Write it', kind: 'allow_once' },
      { optionId: 'no', name: 'Do not write it', kind: 'reject_once' },
    ],
  };
  const { outcome } = await client.request(methods.client.session.requestPermission, request);
  const isAllowed = outcome.outcome === 'selected' && outcome.optionId === 'yes';
  if (isAllowed) await writeInside(folder, target, content);
  await client.notify(methods.client.session.update, {
    sessionId,
    update: { sessionUpdate: 'tool_call_update', toolCallId, status: isAllowed ? 'completed' : 'failed' },
  });
  return isAllowed;
}

/** A link in the repository must not lead out of it. */
async function writeInside(folder: string, target: string, content: string): Promise<void> {
  await mkdir(dirname(target), { recursive: true });
  const real = await realpath(dirname(target));
  const root = await realpath(folder);
  if (real !== root && !real.startsWith(root + sep)) throw RequestError.invalidParams({ path: target });
  await writeFile(target, content);
}
