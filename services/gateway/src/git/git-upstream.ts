import { type IncomingMessage, type ServerResponse } from 'node:http';
import { type CallError } from '@whoosh/contracts';
import { type ForgeContent } from '@whoosh/forge';
import { type OutgoingRequest } from '@whoosh/lifecycle/http-client';
import { type Log } from '../http/error-handler.ts';
import { forward } from '../relay/forward.ts';
import { type ForgeCredentials } from './forge-credentials.ts';

export type GitService = 'git-upload-pack' | 'git-receive-pack';

export interface GitUpstreamOptions {
  readonly content: ForgeContent;
  readonly credentials: ForgeCredentials;
  readonly log: Log;
}

/**
 * Sends a request of git's HTTP protocol to the forge, as the user of WHOOSH.
 * @param path below the repository, such as `info/refs?service=git-upload-pack`
 * @param explain returns the error for a status that has its own meaning at this path
 */
export async function sendUpstream(
  { content, credentials, log }: GitUpstreamOptions,
  repository: string,
  path: string,
  request: Omit<OutgoingRequest, 'url'>,
  explain?: (status: number) => CallError | undefined | Promise<CallError | undefined>,
): Promise<IncomingMessage> {
  const { url, authorization } = content.gitRemote(await credentials.read(), repository);
  const headers = { ...request.headers, authorization };
  const response = await forward({ ...request, url: new URL(`${url}/${path}`), headers });
  const { statusCode: status = 0 } = response;
  if (status >= 200 && status < 300) return response;
  response.destroy();
  const error = (await explain?.(status)) ?? content.gitError(status, repository);
  if (error.code === 'permission_denied')
    log.warn({ repository, status }, 'gitea rejected the token of whoosh for git');
  throw error;
}

export function copyHeaders(from: IncomingMessage, to: ServerResponse, names: readonly string[]): void {
  for (const name of names) {
    const value = from.headers[name];
    if (value !== undefined) to.setHeader(name, value);
  }
}
