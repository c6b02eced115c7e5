const decoder = new TextDecoder();

/** Returns undefined for anything that is not JSON. Bytes are read as UTF-8. */
export function parseJson(source: string | Uint8Array): unknown {
  try {
    return JSON.parse(typeof source === 'string' ? source : decoder.decode(source));
  } catch {
    return undefined;
  }
}
