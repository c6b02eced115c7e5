/** The status with which a response that is too large is rejected here. Gitea itself uses it for requests. */
const TOO_LARGE = 413;

export type BodyReader = (chunks: AsyncIterable<Uint8Array>) => Promise<void>;

/**
 * Like `fetch`, but rejects a response with more than `bytesMax` bytes. Everybody can write comments of several megabytes, and one issue
 * must not fill the memory.
 *
 * @param read takes the body of a successful response piece by piece. The response is empty then
 */
export function limitedFetch(bytesMax: number, read?: BodyReader): typeof fetch {
  return async (input, init) => {
    const response = await fetch(input, init);
    if (response.body === null) return response;
    const { body, status, statusText, headers } = response;
    let bytes = 0;
    async function* limited(): AsyncGenerator<Uint8Array> {
      for await (const chunk of body) {
        bytes += chunk.byteLength;
        // Leaving the loop closes the connection.
        if (bytes > bytesMax) return;
        yield chunk;
      }
    }
    let content: Buffer<ArrayBuffer> | null = null;
    if (read === undefined || !response.ok) content = Buffer.concat(await Array.fromAsync(limited()));
    else await read(limited());
    if (!body.locked) await body.cancel();
    return bytes > bytesMax ? tooLarge(bytesMax) : new Response(content, { status, statusText, headers });
  };
}

function tooLarge(bytesMax: number): Response {
  const message = `the response is larger than ${Math.round(bytesMax / 1_048_576)} MiB`;
  return Response.json({ message }, { status: TOO_LARGE });
}
