/** Git LFS for agents. All transfers go to the address that WHOOSH has for the forge, whatever address the forge hands out. */
import { createHash, createHmac } from 'node:crypto';
import { type IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { type OutgoingRequest } from '@whoosh/lifecycle/http-client';
import type * as z from 'zod';
import { CallError } from '@whoosh/contracts';
import { parseJson, sha256Hex } from '@whoosh/stdx';
import { BODY_BYTES_MAX } from '../domain/failure.ts';
import {
  BatchReply,
  BatchRequest,
  LFS_BYTES_MAX,
  LfsObject,
  relayedBatch,
  tooLarge,
} from '../domain/lfs-batch.ts';
import { type GitRequest, requireBranch } from './git-access.ts';
import { copyHeaders, type GitUpstreamOptions, sendUpstream } from './git-upstream.ts';
import { limitBody, readBody } from './read-push.ts';

export const LFS_TYPE = 'application/vnd.git-lfs+json';
/** Each object of the forge's answer has addresses and headers. */
const BATCH_REPLY_BYTES_MAX = 8 * BODY_BYTES_MAX;

const NO_ACCESS =
  'Gitea does not let WHOOSH use Git LFS here. Its user needs write access, and its token the scope write:repository.';

export async function lfsBatch(options: GitUpstreamOptions, git: GitRequest): Promise<void> {
  const { request, response, repository, signal } = git;
  const { operation, objects } = checked(BatchRequest, await readJson(request, BODY_BYTES_MAX));
  if (operation === 'upload') requireBranch(git);
  // For an upload too, the forge is only asked what this repository has. `lfsUpload` explains why.
  const sent = jsonRequest({ operation: 'download', objects, transfers: ['basic'] }, signal);
  const { batch } = options.content.lfsPaths;
  const answer = await sendUpstream(options, repository, batch, sent, async (status) => {
    if (status !== 401 && status !== 404) return undefined;
    // Git LFS has these statuses for several causes. When git itself works, only one is left.
    const probe = { method: 'GET', headers: {}, signal };
    (await sendUpstream(options, repository, 'info/refs?service=git-upload-pack', probe)).destroy();
    const message = 'Git LFS is turned off in Gitea. Set LFS_START_SERVER = true there.';
    return status === 404 ? new CallError('failed_precondition', message) : undefined;
  });
  const reply = BatchReply.safeParse(await readJson(answer, BATCH_REPLY_BYTES_MAX));
  if (!reply.success) throw new CallError('unavailable', 'Gitea sent an unknown answer for Git LFS.');
  const lfsUrl = `${request.protocol}://${request.host}${request.path.replace(/\/objects\/batch\/?$/i, '')}`;
  response.type(LFS_TYPE).json(relayedBatch(operation, reply.data, lfsUrl));
}

export async function lfsDownload(options: GitUpstreamOptions, git: GitRequest): Promise<void> {
  const { request, response, repository, signal } = git;
  const { oid } = checked(LfsObject.pick({ oid: true }), request.params);
  const sent = { method: 'GET', headers: { range: request.get('range') }, signal };
  const file = await sendUpstream(
    options,
    repository,
    options.content.lfsPaths.download(oid),
    sent,
    explain(oid),
  );
  if (Number(file.headers['content-length']) > LFS_BYTES_MAX.download) {
    file.destroy();
    throw new CallError('too_large', tooLarge('download'));
  }
  copyHeaders(file, response, ['content-length', 'content-range']);
  response.status(file.statusCode ?? 200).type('application/octet-stream');
  await pipeline(limitBody(file, LFS_BYTES_MAX.download), response);
}

/**
 * Gitea adds a file to a repository without reading it when the token's user sees that digest in any other repository. An agent could
 * read foreign files that way. So it sends the content twice: the gateway only hashes the first, and redirects to an address with a proof.
 */
export async function lfsUpload(options: GitUpstreamOptions, git: GitRequest): Promise<void> {
  const { request, response, repository, signal, taskId } = git;
  requireBranch(git);
  const { oid, size } = checked(LfsObject, { ...request.params, size: Number(request.params['size']) });
  if (size > LFS_BYTES_MAX.upload) throw new CallError('too_large', tooLarge('upload'));
  const body = limitBody(request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>, size);
  // Every gateway has this token, and no agent.
  const key = (await options.credentials.read()).token.reveal();
  const proof = createHmac('sha256', key).update(`lfs ${taskId} ${oid} ${size}`).digest('hex');
  const given = request.query['proof'];
  if (typeof given !== 'string' || sha256Hex(given) !== sha256Hex(proof)) {
    const hash = createHash('sha256');
    for await (const chunk of body) hash.update(chunk);
    if (hash.digest('hex') !== oid)
      throw new CallError('not_qualified', `The content of the file ${oid} differs from its digest.`);
    // `fetch` shows a redirect only when it has kept a copy of the body. So the agent host asks for 202, and redirects by itself.
    const status = request.get('prefer') === 'no-redirect' ? 202 : 307;
    response.status(status).location(`${size}?proof=${proof}`).end();
    return;
  }
  const headers = {
    'content-type': 'application/octet-stream',
    'content-length': request.get('content-length'),
  };
  const path = options.content.lfsPaths.upload(oid, size);
  const sent = { method: 'PUT', headers, signal, body };
  // Gitea can answer before the end of the body. The unread rest would block the next request on this connection.
  response.setHeader('Connection', 'close');
  (await sendUpstream(options, repository, path, sent, explain(oid))).resume();
  response.end();
}

export async function lfsVerify(options: GitUpstreamOptions, git: GitRequest): Promise<void> {
  const { request, response, repository, signal } = git;
  requireBranch(git);
  const object = checked(LfsObject, await readJson(request, BODY_BYTES_MAX));
  const { verify } = options.content.lfsPaths;
  (
    await sendUpstream(options, repository, verify, jsonRequest(object, signal), explain(object.oid))
  ).resume();
  response.type(LFS_TYPE).json({});
}

/** After 404, Git LFS pushes without a look at locks. An empty list would claim that nobody holds one. */
export function lfsLocks(): Promise<never> {
  return Promise.reject(new CallError('not_found', 'Agents do not use the locks of Git LFS.'));
}

function explain(oid: string): (status: number) => CallError | undefined {
  return (status) => {
    if (status === 404) return new CallError('not_found', `Git LFS in Gitea has no file ${oid}.`);
    if (status === 401) return new CallError('permission_denied', NO_ACCESS);
    const causes = 'Its size is wrong, or larger than LFS_MAX_FILE_SIZE.';
    return status === 422
      ? new CallError('not_qualified', `Gitea rejects the file ${oid}. ${causes}`)
      : undefined;
  };
}

function jsonRequest(value: object, signal: AbortSignal): Omit<OutgoingRequest, 'url'> {
  const body = Buffer.from(JSON.stringify(value));
  const headers = { accept: LFS_TYPE, 'content-type': LFS_TYPE, 'content-length': String(body.length) };
  return { method: 'POST', headers, body: [body], signal };
}

/** Returns undefined when the body is no JSON. */
async function readJson(message: IncomingMessage, bytesMax: number): Promise<unknown> {
  const body = await readBody(message, bytesMax);
  return parseJson(body.toString());
}

function checked<T>(schema: z.ZodType<T>, value: unknown): T {
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const problems = error.issues
    .slice(0, 1)
    .map(({ path, message }) => `${path.join('.') || 'body'}: ${message}`);
  throw new CallError('invalid_argument', `Invalid request of Git LFS: ${problems.join('')}.`);
}
