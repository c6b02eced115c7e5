import { type AgentProfile } from '@whoosh/agent-profiles';
import { callModel } from '@whoosh/lifecycle/http-client';

const ANSWER_MS_MAX = 10_000;
/** Rejected credentials, and a proxy without its server. A working server may answer a GET with any other error. */
const UNUSABLE_STATUSES = new Set([401, 403, 502, 503, 504]);

/** Agents work without a server that they cannot reach, and say nothing. An address can contain a key, so the notices have only names. */
export async function mcpNotices(
  { mcp_servers: servers = {} }: Pick<AgentProfile, 'mcp_servers'>,
  answerMsMax: number = ANSWER_MS_MAX,
): Promise<string[]> {
  const notices = Object.entries(servers).map(async ([name, server]) => {
    if (!('url' in server)) return [];
    const signal = AbortSignal.timeout(answerMsMax);
    let problem: string;
    try {
      const call = { url: new URL(server.url), headers: server.headers ?? {}, body: undefined, signal };
      const { statusCode = 0 } = (await callModel(call)).destroy();
      if (!UNUSABLE_STATUSES.has(statusCode)) return [];
      problem = `answers with the status ${statusCode}`;
    } catch {
      problem = signal.aborted ? 'does not answer in time' : 'cannot be reached';
    }
    return [
      `The MCP server \`${name}\` ${problem}, so the agent probably lacks its tools. An operator can check its entry in the agent's profile.`,
    ];
  });
  return (await Promise.all(notices)).flat();
}
