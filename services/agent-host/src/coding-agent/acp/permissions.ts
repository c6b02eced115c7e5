import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type SessionUpdate, type ToolCallUpdate } from '@agentclientprotocol/sdk';
import { BoundedMap } from '@whoosh/stdx';
import { type CodingAgentOptions } from '../coding-agent.ts';
import { type Adapter } from '../domain/adapters/adapter.ts';
import { findProblem, rejectionText } from '../domain/permission/permission.ts';
import { type Scope } from '../domain/permission/places.ts';
import { disk } from './disk.ts';

const OPEN_CALLS_MAX = 200;
/** The id of OpenHands' request, which is empty and stands for all tool calls that it has announced. */
const FOR_ALL_CALLS = /^confirmation-/;

/** Judges the requests of one agent at once, because no person waits for them. Each rejection shows in the transcript. */
export class Permissions {
  readonly #options: CodingAgentOptions;
  readonly #scope: Scope;
  /** A request may leave out what the agent has reported before about the same call. */
  readonly #open = new BoundedMap<string, ToolCallUpdate>(OPEN_CALLS_MAX);
  #unanswered: string | undefined;

  constructor(options: CodingAgentOptions, adapter: Adapter | undefined) {
    const { profile, checkout, home, environment, isolation } = options;
    this.#options = options;
    this.#scope = {
      checkout,
      folders: [home, isolation.temporary.find(home), adapter?.outputFolder?.(options) ?? home],
      readableFolders: options.readableFolders ?? [],
      onlyReads: options.onlyReads === true,
      variables: environment,
      canSearchWeb: profile.web_search === true,
      mcpServers: Object.keys(profile.mcp_servers ?? {}),
      // With the operator's login, the sandbox has a file that no tool should read.
      isConfined: isolation.isConfined && profile.login === 'relay',
      hasWideSearch:
        adapter?.settingsFile !== undefined &&
        (isolation.isConfined || addsFolders(join(checkout, adapter.settingsFile))),
      disk,
    };
  }

  read(update: SessionUpdate): void {
    if (update.sessionUpdate === 'agent_message_chunk') this.#unanswered = undefined;
    if (update.sessionUpdate !== 'tool_call' && update.sessionUpdate !== 'tool_call_update') return;
    if (update.status === 'completed' || update.status === 'failed') this.#open.delete(update.toolCallId);
    else this.#open.set(update.toolCallId, this.#complete(update));
  }

  /** Returns the text of a rejection, or undefined. */
  judge(request: ToolCallUpdate): string | undefined {
    const isForAll = FOR_ALL_CALLS.test(request.toolCallId);
    const calls = isForAll ? [...this.#open.values()] : [this.#complete(request)];
    if (isForAll) this.#open.clear();
    this.#unanswered = undefined;
    if (calls.length === 0) return this.#reject(request, 'the agent has not said what it wants to do');
    for (const call of calls) {
      const problem = findProblem(call, this.#scope);
      if (problem !== undefined) return this.#reject(call, problem);
    }
    this.#options.log.info({ tool: calls[0]?.title, kind: calls[0]?.kind }, 'permission request allowed');
    return undefined;
  }

  /** Returns the last rejection if the agent has neither said nor asked anything since, and forgets the calls of the turn. */
  endTurn(): string | undefined {
    const unanswered = this.#unanswered;
    this.#unanswered = undefined;
    this.#open.clear();
    return unanswered;
  }

  #complete(call: ToolCallUpdate): ToolCallUpdate {
    const known = this.#open.get(call.toolCallId);
    if (known === undefined) return call;
    const inputs = [known.rawInput, call.rawInput].filter(
      (input) => typeof input === 'object' && input !== null,
    );
    return {
      ...known,
      ...Object.fromEntries(
        Object.entries(call).filter(([, value]) => value !== null && value !== undefined),
      ),
      // opencode asks for a path outside the checkout with the kind `other`, also to read it.
      ...(call.kind === 'other' && known.kind && { kind: known.kind }),
      ...(inputs.length > 0 && { rawInput: Object.assign({}, ...inputs) as unknown }),
    };
  }

  #reject({ title, kind }: ToolCallUpdate, problem: string): string {
    const text = rejectionText(problem);
    this.#unanswered = text;
    this.#options.log.info({ tool: title, kind, problem }, 'permission request rejected');
    // The refusal is shown as a tool call of its own, because the agent's next report about its call would replace the text.
    this.#options.onUpdate({
      sessionUpdate: 'tool_call',
      toolCallId: `whoosh-rejection-${randomUUID()}`,
      title: `Rejected: ${title ?? 'a tool'}`,
      status: 'failed',
      content: [{ type: 'content', content: { type: 'text', text } }],
    });
    return text;
  }
}

function addsFolders(settingsFile: string): boolean {
  try {
    return readFileSync(settingsFile, 'utf8').includes('includeDirectories');
  } catch {
    return false;
  }
}
