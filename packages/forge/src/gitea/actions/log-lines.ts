/** A minified file or a progress bar can make one line of many megabytes. */
export const LINE_CHARACTERS_MAX = 4_000;
/** Gitea stores the runner's time before each line. */
const TIMESTAMP = /^\d{4}-\d\d-\d\dT[\d:.]+Z ?/;

/** The beginning of each line of a job's log, without its timestamp. */
export async function* logLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  const finish = (line: string): string => line.slice(0, LINE_CHARACTERS_MAX).replace(TIMESTAMP, '');
  let begun = '';
  for await (const chunk of chunks) {
    const lines = `${begun}${decoder.decode(chunk, { stream: true })}`.split('\n');
    begun = (lines.pop() ?? '').slice(0, LINE_CHARACTERS_MAX);
    for (const line of lines) yield finish(line);
  }
  if (begun !== '') yield finish(begun);
}
