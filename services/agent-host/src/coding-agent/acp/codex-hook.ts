import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { type ToolCallUpdate } from '@agentclientprotocol/sdk';
import * as z from 'zod';
import { HOOK_COMMAND } from '../domain/adapters/codex.ts';
import { AgentUnusable } from '../coding-agent.ts';

const PROGRAM = fileURLToPath(new URL('./ask-host.ts', import.meta.url));
const CALL_BYTES_MAX = 16 * 1024 * 1024;

const HookCall = z.object({
  tool_use_id: z.string(),
  tool_name: z.string(),
  tool_input: z.record(z.string(), z.unknown()).catch({}),
  cwd: z.string(),
});
const HookList = z.object({
  hooks: z.array(
    z.object({
      key: z.string(),
      command: z.string().nullish(),
      enabled: z.boolean(),
      currentHash: z.string(),
      trustStatus: z.string(),
    }),
  ),
});

export interface Hook extends Disposable {
  readonly port: number;
  readonly variables: Readonly<Record<string, string>>;
}

/** Serves the questions of the hook on loopback. `judge` returns the text of a rejection. */
export async function serveHook(judge: (call: ToolCallUpdate) => string | undefined): Promise<Hook> {
  const path = `/${randomUUID()}`;
  const server = createServer((request, response) => {
    if (request.url !== path) response.writeHead(404).end();
    else {
      void readCall(request)
        .then(judge, () => 'WHOOSH cannot read this request.')
        .then((rejection) => response.writeHead(rejection === undefined ? 204 : 403).end(rejection));
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    port,
    variables: {
      WHOOSH_HOOK_NODE: process.execPath,
      WHOOSH_HOOK_PROGRAM: PROGRAM,
      WHOOSH_HOOK_URL: `http://127.0.0.1:${port}${path}`,
    },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

async function readCall(request: IncomingMessage): Promise<ToolCallUpdate> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= CALL_BYTES_MAX) chunks.push(chunk);
  }
  const call = HookCall.parse(JSON.parse(Buffer.concat(chunks).toString()));
  const { tool_use_id: toolCallId, tool_name: toolName, tool_input: input, cwd } = call;
  const title = toolName === 'Bash' ? String(input['command']) : toolName;
  return { toolCallId, title, rawInput: { ...input, cwd }, _meta: { toolName } };
}

/** Codex skips a hook without a word until a client has declared that it trusts this hook. */
export async function trustHook(
  request: (method: string, params: object) => Promise<unknown>,
  cwd: string,
): Promise<void> {
  const find = async (): Promise<z.infer<typeof HookList>['hooks'][number] | undefined> =>
    HookList.parse(await request('_codex/hooks/list', { cwd })).hooks.find(
      ({ key, command }) => command === HOOK_COMMAND && key.includes('<session-flags>'),
    );
  try {
    let hook = await find();
    if (hook !== undefined && hook.trustStatus !== 'trusted') {
      await request('_codex/hooks/trust', { cwd, hooks: [{ key: hook.key, currentHash: hook.currentHash }] });
      hook = await find();
    }
    if (hook?.enabled !== true || hook.trustStatus !== 'trusted') throw new Error('the hook is switched off');
  } catch (cause) {
    throw new AgentUnusable(
      'Codex does not run the hook through which it asks WHOOSH before each tool. Install the newest codex-acp, and do not switch hooks off in the settings of Codex.',
      { cause },
    );
  }
}
