import { type Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { CallError } from '@whoosh/contracts';
import { readPushHead, type PushHead } from '../domain/git-push.ts';

const MIB = 1024 * 1024;

/** Reads the commands of a push. `body` returns all bytes again, with the pack behind the commands. */
export async function readPush(
  request: Readable,
): Promise<{ head: PushHead; body: AsyncIterable<Uint8Array> }> {
  const chunks = request.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer, undefined>;
  let read = Buffer.alloc(0);
  for (;;) {
    const reading = readPushHead(read);
    if (reading.state === 'complete') return { head: reading.head, body: joined(read, chunks) };
    if (reading.state === 'malformed') {
      throw new CallError('invalid_argument', `Invalid push: ${reading.reason}.`);
    }
    const { value } = await chunks.next();
    if (value === undefined) throw new CallError('invalid_argument', 'The push is incomplete.');
    read = Buffer.concat([read, value]);
  }
}

async function* joined(first: Buffer, rest: AsyncIterator<Buffer, undefined>): AsyncGenerator<Uint8Array> {
  yield first;
  for (;;) {
    const { value } = await rest.next();
    if (value === undefined) return;
    yield value;
  }
}

/** Leaves a larger body unread instead of closing its connection, so that its sender gets the error. */
export function readBody(message: Readable, bytesMax: number): Promise<Buffer> {
  return buffer(limitBody(message.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>, bytesMax));
}

/** Returns the same bytes, and throws when there are more than `bytesMax`. */
export async function* limitBody(
  body: AsyncIterable<Uint8Array>,
  bytesMax: number,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > bytesMax) {
      const limit = bytesMax % MIB === 0 ? `${bytesMax / MIB} MiB` : `${bytesMax} bytes`;
      throw new CallError('too_large', `The request is larger than ${limit}.`);
    }
    yield chunk;
  }
}
