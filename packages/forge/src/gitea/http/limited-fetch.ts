import { TOO_LARGE, tooLargeText } from './exchange.ts';

/** Like `fetch`, but rejects a response with more than `bytesMax` bytes. */
export function limitedFetch(bytesMax: number): typeof fetch {
  return async (input, init) => {
    const response = await fetch(input, init);
    if (response.body === null) return response;
    const { body, status, statusText, headers } = response;
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of body) {
      bytes += chunk.byteLength;
      // Leaving the loop closes the connection.
      if (bytes > bytesMax) return Response.json({ message: tooLargeText(bytesMax) }, { status: TOO_LARGE });
      chunks.push(chunk);
    }
    return new Response(Buffer.concat(chunks), { status, statusText, headers });
  };
}
