import { writeFile } from 'node:fs/promises';
import { fetchThroughProxy } from '@whoosh/lifecycle/http-client';
import { SourceUnavailable } from './program-source.ts';

/** Behind some firewalls a request gets no answer at all. A slow line needs seconds too: GitHub redirects to a second server. */
const ANSWER_TIMEOUT_MS = 10_000;
const SILENCE_MS_MAX = 60_000;
const BYTES_MAX = 1024 ** 3;

/** A download may take any time while data arrives. */
export async function download(
  url: string,
  file: string,
  silenceMsMax: number = SILENCE_MS_MAX,
): Promise<void> {
  const stalled = new AbortController();
  const expect = (what: string, withinMs: number) =>
    setTimeout(() => stalled.abort(new Error(`no ${what} within ${withinMs / 1_000} s`)), withinMs);
  let timer = expect('answer', ANSWER_TIMEOUT_MS);
  async function* read({ body }: Response): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > BYTES_MAX) throw new Error(`the file has more than ${BYTES_MAX} bytes`);
      timer.refresh();
      yield chunk;
    }
  }
  try {
    const response = await fetchThroughProxy(url, { signal: stalled.signal });
    clearTimeout(timer);
    if (!response.ok) throw new Error(`the server answered ${response.status}`);
    timer = expect('further data', silenceMsMax);
    await writeFile(file, read(response));
  } catch (cause) {
    const reason = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
    throw new SourceUnavailable(`${url}: ${reason instanceof Error ? reason.message : String(reason)}`, {
      cause,
    });
  } finally {
    clearTimeout(timer);
  }
}
