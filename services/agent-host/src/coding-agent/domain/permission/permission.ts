import {
  type PermissionOption,
  type PermissionOptionKind,
  type RequestPermissionOutcome,
  type ToolCallUpdate,
} from '@agentclientprotocol/sdk';
import { absolute, expandHome, firstProblem, globProblem, pathProblem, type Scope } from './places.ts';
import { ONLY_READING } from './readers.ts';
import { commandProblem } from './shell-command.ts';
import { readToolRequest, type ToolRequest } from './tool-request.ts';

/**
 * Returns why the agent may not use this tool, or undefined. Allowed is what stays inside its own folders. This stops an agent that asks.
 * Only a sandbox or a container stops a program that does not ask.
 */
export function findProblem(call: ToolCallUpdate, scope: Scope): string | undefined {
  try {
    return requestProblem(readToolRequest(call), scope);
  } catch {
    return 'WHOOSH cannot read this request';
  }
}

/** Chooses the first option with the smallest right. A later one may switch the questions off. */
export function decidePermission(
  isAllowed: boolean,
  options: readonly PermissionOption[],
): RequestPermissionOutcome {
  const wanted: readonly PermissionOptionKind[] = isAllowed
    ? ['allow_once', 'allow_always']
    : ['reject_once', 'reject_always'];
  const option = wanted.map((kind) => options.find((one) => one.kind === kind)).find((one) => one);
  return option === undefined ? { outcome: 'cancelled' } : { outcome: 'selected', optionId: option.optionId };
}

/** What the agent and the transcript get after a rejection. */
export function rejectionText(problem: string): string {
  return `WHOOSH rejected this request: ${problem}. Continue without it. You may use the checkout, and $TMPDIR for temporary files.`;
}

function requestProblem(request: ToolRequest, scope: Scope): string | undefined {
  const { tool, kind, command, paths, globs } = request;
  if (isOfProfile(request, scope)) return undefined;
  if (kind === 'switch_mode') return 'the mode of the agent stays as it is';
  if (request.leavesSandbox) return 'no command gets more rights than the others';
  if (/^(?:web_?search|Searching the web)/i.test(tool)) {
    return scope.canSearchWeb ? undefined : 'the profile of this agent does not allow web search';
  }
  if (kind === 'fetch') return 'the agent may not fetch pages of other hosts';
  if (scope.isConfined && !scope.onlyReads) return undefined;
  if (kind === 'search' && scope.hasWideSearch && paths.length === 0) {
    return 'the settings of the repository add other folders to a search, so it must name its folder';
  }
  const resolve = (base: string, path: string): string => absolute(base, expandHome(path, scope));
  const folder = resolve(scope.checkout, request.folder ?? '.');
  const access = kind === 'read' || kind === 'search' || kind === 'execute' ? 'read' : 'write';
  if (scope.onlyReads && access === 'write' && command === undefined && paths.length > 0) return ONLY_READING;
  return (
    pathProblem(folder, 'read', scope) ??
    firstProblem(paths, (path) => pathProblem(resolve(folder, path), access, scope)) ??
    firstProblem(globs, (glob) =>
      globProblem(resolve(resolve(folder, paths[0] ?? '.'), glob), 'read', scope),
    ) ??
    (command === undefined ? undefined : commandProblem(command, folder, scope))
  );
}

/** The operator has chosen the MCP servers of the profile, and their arguments mean nothing to WHOOSH. */
function isOfProfile({ tool, kind, server }: ToolRequest, { mcpServers }: Scope): boolean {
  const plain = (name: string): string => name.replaceAll('-', '_');
  // opencode names the tool `<server>_<tool>`, and Goose `<server>__<tool>`.
  const hasPrefix = (name: string): boolean =>
    plain(tool).startsWith(`mcp__${name}__`) || (kind === 'other' && plain(tool).startsWith(`${name}_`));
  return mcpServers.some((name) => name === server || hasPrefix(plain(name)));
}
