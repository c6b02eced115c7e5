import { text as readText } from 'node:stream/consumers';
import { cleanText } from '@whoosh/stdx';

const JSON_TYPE = /^application\/json\s*(?:;|$)/i;
/** In JSON, NUL and half a surrogate pair can only be escape sequences. Most responses have none. */
const MAY_NEED_CLEANING = /\\u(?:0000|d)/i;

/**
 * Reads a body as JSON, or else as text, and cleans its strings. Octokit's own parser calls a function for each value to find big integers,
 * which takes several times as long.
 *
 * @param body Octokit passes an empty string for a status without content
 */
export async function readBody(body: ReadableStream | '' | null, contentType = ''): Promise<unknown> {
  const text = body ? await readText(body) : '';
  if (!JSON_TYPE.test(contentType)) return cleanText(text);
  try {
    const value: unknown = JSON.parse(text);
    return MAY_NEED_CLEANING.test(text) ? cleanText(value) : value;
  } catch {
    // A caller that needs the content reports its unknown form.
    return cleanText(text);
  }
}
