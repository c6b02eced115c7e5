import { existsSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import {
  type ClientConnection,
  type InitializeResponse,
  type LoadSessionResponse,
  type McpServer,
  methods,
  type NewSessionRequest,
  type SendRequestOptions,
  type SetSessionConfigOptionResponse,
} from '@agentclientprotocol/sdk';
import { assert } from '@whoosh/stdx';
import { type Adapter } from '../domain/adapters/adapter.ts';
import { askingMode } from '../domain/adapters/adapters.ts';
import { AgentUnusable, type CodingAgentOptions } from '../coding-agent.ts';
import { trustHook } from './codex-hook.ts';

export interface Session {
  readonly id: string;
  readonly isResumed: boolean;
}

export interface Peer {
  readonly agent: ClientConnection['agent'];
  readonly announced: InitializeResponse;
  readonly adapter: Adapter | undefined;
  readonly limit: SendRequestOptions;
}

/** Loads the earlier session or begins a new one, and puts it into the mode in which the agent asks. */
export async function openSession(peer: Peer, options: CodingAgentOptions): Promise<Session> {
  const { agent, announced, adapter, limit } = peer;
  const { checkout, resume, log } = options;
  const meta = adapter?.meta?.(options);
  const place: NewSessionRequest = {
    cwd: checkout,
    mcpServers: mcpServersOf(options, announced).filter(
      (server) => !(adapter?.hasMcpAddresses && 'url' in server),
    ),
    ...(meta && { _meta: meta }),
  };
  if (adapter?.hasHook) await trustHook((method, params) => agent.request(method, params, limit), checkout);
  if (resume !== undefined && announced.agentCapabilities?.loadSession === true) {
    const loaded = await agent
      .request(methods.agent.session.load, { sessionId: resume, ...place }, limit)
      .then((answer): LoadSessionResponse => answer ?? {})
      .catch(() => undefined);
    if (loaded !== undefined) {
      await setMode(peer, resume, loaded);
      return { id: resume, isResumed: true };
    }
  }
  const { sessionId, ...created } = await agent.request(methods.agent.session.new, place, limit);
  await setMode(peer, sessionId, created);
  if (adapter?.hasHook) {
    // Without a title, Codex lets a model write one.
    await agent
      .request('session/set_title', { sessionId, title: 'WHOOSH' }, limit)
      .catch((cause: unknown) => log.warn({ err: cause }, 'session title not set'));
  }
  return { id: sessionId, isResumed: false };
}

/** An agent offers its modes in `modes`, in a configuration option, or in both. */
async function setMode(
  { agent, adapter, limit }: Peer,
  sessionId: string,
  { modes, configOptions }: LoadSessionResponse,
): Promise<void> {
  const listed = modes?.availableModes.map(({ id }) => id) ?? [];
  const option = findModeOption(configOptions);
  const modeId = askingMode(adapter, [...listed, ...(option?.values ?? [])]);
  if (modeId === undefined) return;
  try {
    if (option?.values.includes(modeId) && !listed.includes(modeId)) {
      if (option.current === modeId) return;
      const request = { sessionId, configId: option.id, value: modeId };
      const answer = await agent.request<SetSessionConfigOptionResponse>(
        methods.agent.session.setConfigOption,
        request,
        limit,
      );
      assert(findModeOption(answer.configOptions)?.current === modeId, 'the agent has changed its mode');
    } else if (modeId !== modes?.currentModeId) {
      await agent.request(methods.agent.session.setMode, { sessionId, modeId }, limit);
    }
  } catch (cause) {
    throw new AgentUnusable(
      `The coding agent refused the mode "${modeId}", which it needs to ask WHOOSH before each tool. Install its newest version.`,
      { cause },
    );
  }
}

function findModeOption(options: LoadSessionResponse['configOptions']) {
  // The category is optional.
  const option = options?.find(({ id, category }) => (category ?? id) === 'mode');
  if (option?.type !== 'select') return undefined;
  const choices = option.options.flatMap((entry) => ('group' in entry ? entry.options : [entry]));
  return { id: option.id, current: option.currentValue, values: choices.map(({ value }) => value) };
}

/** Agents continue without a server that they cannot start, and say nothing. So the host checks what it can. */
function mcpServersOf(
  { profile, environment, programPath, checkout }: CodingAgentOptions,
  { agentCapabilities }: InitializeResponse,
): McpServer[] {
  const pairs = (values: Readonly<Record<string, string>> = {}): { name: string; value: string }[] =>
    Object.entries(values).map(([name, value]) => ({ name, value }));
  return Object.entries(profile.mcp_servers ?? {}).map(([name, server]): McpServer => {
    if ('url' in server) {
      if (agentCapabilities?.mcpCapabilities?.http !== true) {
        throw new AgentUnusable(
          `This coding agent cannot connect to the MCP server "${name}" by its address. Give the server a "command" in the profile, or remove it.`,
        );
      }
      return { type: 'http', name, url: server.url, headers: pairs(server.headers) };
    }
    const [program = '', ...args] = server.command;
    // A server belongs to the operator. The agent has the PATH of the repository.
    const path = server.variables?.['PATH'] ?? programPath ?? environment['PATH'] ?? '';
    const folders = program.includes('/') ? [''] : path.split(delimiter);
    // ACP asks for an absolute path.
    const command = folders.map((folder) => resolve(checkout, folder, program)).find(existsSync);
    if (command === undefined) {
      throw new AgentUnusable(
        `The program "${program}" of the MCP server "${name}" is not installed where the agent runs.`,
      );
    }
    return { name, command, args, env: pairs({ ...server.variables, PATH: path }) };
  });
}
