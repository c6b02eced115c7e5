const decoder = new TextDecoder();

/** Returns undefined for anything that is not JSON. Bytes are read as UTF-8. */
export function parseJson(source: string | Uint8Array): unknown {
  try {
    return JSON.parse(typeof source === 'string' ? source : decoder.decode(source));
  } catch {
    return undefined;
  }
}

/** Whether a value is what JSON calls an object: neither null nor an array. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
