/** The status with which a response that is too large is rejected here. Gitea itself uses it for requests. */
const TOO_LARGE = 413;

/**
 * Like `fetch`, but rejects a response with more than `bytesMax` bytes. Everybody can write comments of several megabytes, and one issue
 * must not fill the memory.
 */
export function limitedFetch(bytesMax: number): typeof fetch {
  return async (input, init) => {
    const response = await fetch(input, init);
    if (response.body === null) return response;
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response.body) {
      bytes += chunk.byteLength;
      // Leaving the loop closes the connection.
      if (bytes > bytesMax) return tooLarge(bytesMax);
      chunks.push(chunk);
    }
    const { status, statusText, headers } = response;
    return new Response(Buffer.concat(chunks), { status, statusText, headers });
  };
}

function tooLarge(bytesMax: number): Response {
  const message = `the response is larger than ${Math.round(bytesMax / 1_048_576)} MiB`;
  return Response.json({ message }, { status: TOO_LARGE });
}
