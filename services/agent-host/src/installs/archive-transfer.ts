/** Streams the archive of an install to and from the gateway. */
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, openAsBlob } from 'node:fs';
import { rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { environments } from '@whoosh/contracts';
import { type Rest, RestError } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { withRetry } from '../with-retry.ts';

const { ARCHIVE_DIGEST_HEADER } = environments;
/** A transfer begins again after a restart of the gateway or the monitor. */
const ATTEMPTS_MAX = 12;

export interface ArchiveSession {
  readonly rest: Pick<Rest, 'requestInstall' | 'urlOf'>;
  readonly token: string;
}

export interface TransferOptions {
  readonly session: ArchiveSession;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export async function uploadArchive(options: TransferOptions, runId: string, file: string): Promise<void> {
  const headers = { [ARCHIVE_DIGEST_HEADER]: await digestOf(file) };
  const body = await openAsBlob(file);
  const upload = () => send(options, `/runs/${runId}/archive`, { method: 'PUT', headers, body });
  await withRetry(upload, options.signal, options.log, ATTEMPTS_MAX);
}

/** Returns false when the install has no archive. After any failure, the file does not exist. */
export async function downloadArchive(options: TransferOptions, key: string, file: string): Promise<boolean> {
  const { signal, log } = options;
  const download = async (): Promise<void> => {
    const { body, headers } = await send(options, `/installs/${key}/archive`, {});
    await pipeline(body ?? [], createWriteStream(file, { mode: 0o600 }), { signal }).catch(
      (cause: unknown) => {
        // Fetch reports a lost connection as a TypeError. Other errors are those of the disk.
        throw cause instanceof TypeError ? interrupted(cause) : cause;
      },
    );
    if ((await digestOf(file)) !== headers.get(ARCHIVE_DIGEST_HEADER)) throw interrupted();
  };
  try {
    await withRetry(download, signal, log, ATTEMPTS_MAX);
    return true;
  } catch (cause) {
    await rm(file, { force: true });
    if (cause instanceof RestError && cause.status === 404) return false;
    throw cause;
  }
}

async function send(
  { session, signal }: TransferOptions,
  path: string,
  request: { readonly method?: string; readonly headers?: Record<string, string>; readonly body?: Blob },
): Promise<Response> {
  const headers = { ...request.headers, authorization: `Bearer ${session.token}` };
  const response = await fetch(session.rest.urlOf(path), {
    ...request,
    headers,
    signal,
    redirect: 'error',
  }).catch((cause: unknown) => Promise.reject(interrupted(cause)));
  if (response.ok) return response;
  const { error } = (await response.json().catch(() => ({}))) as { error?: unknown };
  throw new RestError(typeof error === 'string' ? error : response.statusText, { status: response.status });
}

function interrupted(cause?: unknown): RestError {
  return new RestError('The transfer of the archive was interrupted.', { status: 0 }, { cause });
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}
