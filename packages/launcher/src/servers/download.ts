import { writeFile } from 'node:fs/promises';
import { SourceUnavailable } from './program-source.ts';

/** Behind some firewalls a request gets no answer at all. A slow line needs seconds too: GitHub redirects to a second server. */
const ANSWER_TIMEOUT_MS = 10_000;

export async function download(url: string, file: string, timeoutMs: number): Promise<void> {
  const noAnswer = new AbortController();
  const timer = setTimeout(
    () => noAnswer.abort(new Error(`no answer within ${ANSWER_TIMEOUT_MS / 1_000} s`)),
    ANSWER_TIMEOUT_MS,
  );
  try {
    const signal = AbortSignal.any([noAnswer.signal, AbortSignal.timeout(timeoutMs)]);
    const response = await fetch(url, { signal });
    clearTimeout(timer);
    if (!response.ok) throw new Error(`the server answered ${response.status}`);
    await writeFile(file, Buffer.from(await response.arrayBuffer()));
  } catch (cause) {
    const reason = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
    throw new SourceUnavailable(`${url}: ${reason instanceof Error ? reason.message : String(reason)}`, {
      cause,
    });
  } finally {
    clearTimeout(timer);
  }
}
