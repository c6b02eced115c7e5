import { createHash, randomUUID } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { type Request, type RequestHandler, type Response, Router } from 'express';
import { type Bus } from '@whoosh/bus';
import { CallError, environments, Id, Sha256 } from '@whoosh/contracts';
import { ARCHIVE_UPLOAD_PATH, ARCHIVE_DOWNLOAD_PATH } from '../domain/archive-paths.ts';
import { authorize } from '../http/authorize.ts';
import { type CallOptions } from '../http/caller.ts';
import { stateOf } from '../http/request-state.ts';
import { noStore } from '../http/security-headers.ts';
import { expressPath, methodNotAllowed, setRouteName } from '../http/serve-routes.ts';
import { relaySignal } from '../relay/forward.ts';
import { RunningRequests } from '../relay/running-requests.ts';

const { ARCHIVE_PART_BYTES, ARCHIVE_DIGEST_HEADER } = environments;

/** The first part of an archive can delete others to make room. */
const WRITE_TIMEOUT_MS = 25_000;

export interface ArchiveOptions {
  readonly bus: Pick<Bus, 'call'>;
  /** Authentication and the general rate limit. */
  readonly checks: readonly RequestHandler[];
  /** Ends the requests that still run. */
  readonly ending: AbortSignal;
}

interface Transfer {
  readonly bus: ArchiveOptions['bus'];
  readonly request: Request;
  readonly response: Response;
  readonly call: CallOptions;
  readonly signal: AbortSignal;
}

/** Streams the archives of installs between agent hosts and the monitor, one part at a time. The monitor decides who may. */
export function serveArchives({ bus, checks, ending }: ArchiveOptions): Router {
  const router = Router();
  const running = new RunningRequests('transfers of archives');
  const routes = [
    ['put', ARCHIVE_UPLOAD_PATH, upload],
    ['get', ARCHIVE_DOWNLOAD_PATH, download],
  ] as const;
  for (const [method, path, transfer] of routes) {
    const handle: RequestHandler = async (request, response) => {
      const { principal } = authorize('agent', request, response, { allowsRuns: true });
      const call = { principal, requestId: stateOf(request).requestId };
      const signal = relaySignal(request, response, ending);
      await running.run(principal.id, response, () => transfer({ bus, request, response, call, signal }));
    };
    router[method](expressPath(path), setRouteName(path), noStore, ...checks, handle);
    router.all(expressPath(path), setRouteName(path), ...checks, methodNotAllowed([method]));
  }
  return router;
}

async function upload({ bus, request, response, call, signal }: Transfer): Promise<void> {
  const id = String(request.params['runID']);
  const [bytes, sha256] = [Number(request.get('content-length')), request.get(ARCHIVE_DIGEST_HEADER) ?? ''];
  if (!Id.safeParse(id).success || id !== call.principal.run_id)
    throw new CallError('permission_denied', 'This token does not belong to this run.');
  if (!(bytes > 0) || !Sha256.safeParse(sha256).success)
    throw new CallError('invalid_argument', `An archive needs Content-Length and ${ARCHIVE_DIGEST_HEADER}.`);
  const archive = { id, archive_id: randomUUID(), bytes, sha256 };
  const hash = createHash('sha256');
  let part = 0;
  // The response to a rejected part needs the connection.
  for await (const data of inParts(request.iterator({ destroyOnReturn: false }), bytes)) {
    if (signal.aborted) throw new CallError('unavailable', 'The gateway ended this request. Repeat it.');
    hash.update(data);
    // The last part makes the archive readable.
    if ((part + 1) * ARCHIVE_PART_BYTES >= bytes && hash.digest('hex') !== sha256)
      throw new CallError('invalid_argument', `The archive does not match ${ARCHIVE_DIGEST_HEADER}.`);
    await bus.call(
      environments.writeArchivePart,
      { ...archive, part, data: data.toString('base64') },
      { ...call, timeoutMs: WRITE_TIMEOUT_MS },
    );
    part += 1;
  }
  response.status(204).end();
}

/** Yields nothing of a last part that is incomplete. */
async function* inParts(chunks: AsyncIterable<Buffer>, bytes: number): AsyncIterable<Buffer> {
  let [held, heldBytes, left]: [Buffer[], number, number] = [[], 0, bytes];
  for await (const chunk of chunks) {
    held.push(chunk);
    heldBytes += chunk.length;
    while (left > 0 && heldBytes >= Math.min(ARCHIVE_PART_BYTES, left)) {
      const [all, size] = [Buffer.concat(held), Math.min(ARCHIVE_PART_BYTES, left)];
      [held, heldBytes, left] = [[all.subarray(size)], heldBytes - size, left - size];
      yield all.subarray(0, size);
    }
  }
}

async function download({ bus, request, response, call, signal }: Transfer): Promise<void> {
  const wanted = environments.openArchive.request.safeParse({ key: request.params['key'] });
  if (!wanted.success) throw new CallError('invalid_argument', 'The key of the install is invalid.');
  const { archive_id, bytes, sha256 } = await bus.call(environments.openArchive, wanted.data, call);
  async function* parts(): AsyncIterable<Buffer> {
    for (let part = 0; part * ARCHIVE_PART_BYTES < bytes; part += 1) {
      const { data } = await bus.call(environments.readArchivePart, { archive_id, part }, call);
      yield Buffer.from(data, 'base64');
    }
  }
  response
    .type('application/octet-stream')
    .set({ 'content-length': String(bytes), [ARCHIVE_DIGEST_HEADER]: sha256 });
  await pipeline(parts, response, { signal });
}
