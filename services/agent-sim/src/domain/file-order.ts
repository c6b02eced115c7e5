/** A file that the task asks for. */
export interface FileOrder {
  readonly path: string;
  readonly content: string;
}

const PATH_CHARACTERS_MAX = 200;
/** Only letters with case: a script such as Chinese puts no space between a sentence and its path. */
const WORD = String.raw`\w\p{Cased}\p{M}`;
/** In backticks, or as a word of the text. The end of a longer path does not count. */
const PATHS = new RegExp(
  String.raw`\x60([^\x60\s]+)\x60|(?<![${WORD}]|/\S{0,${PATH_CHARACTERS_MAX}})((?:[${WORD}.-]+/)*[${WORD}-]+\.[a-z]\w{0,9})\b`,
  'gu',
);

/** What a prompt of the agent host asks for. */
export interface Assignment {
  readonly kind: 'write' | 'review';
  /** Undefined in a further prompt of a session. */
  readonly order: string | undefined;
  /** The newest text with a code block decides: a point of a review, or the task itself. */
  readonly file: FileOrder | undefined;
  /** The number of the point that has this file. Undefined when the task has it. */
  readonly fromPoint: number | undefined;
  /** The numbers of the points to answer, and whether each asks for the file that is written. */
  readonly points: readonly { readonly number: number; readonly hasFile: boolean }[];
}

/** Reads a prompt. The marks of the task contain a hash, so that no other text can pretend to be it. */
export function readPrompt(prompt: string): Assignment {
  const order = /<order-([0-9a-f]+)>\n([\s\S]*?)\n<\/order-\1>/.exec(prompt);
  const text = order?.[2] ?? prompt;
  const rest = order === null ? '' : prompt.replace(order[0], '');
  const first = fileOrderIn(text);
  const points = [
    ...rest.matchAll(/^Point (\d+) .*\n<feedback-([0-9a-f]+)>\n([\s\S]*?)\n<\/feedback-\2>/gm),
  ].map(([, number, , body = '']) => ({ number: Number(number), file: fileOrderIn(body, first?.path) }));
  const isReview = rest.includes('"outcome": "approved"');
  const newest = points.findLast(({ file }) => file !== undefined);
  // Then a point such as "try again" asks for the task itself.
  const hasOnlyFailed = rest.includes('and ended with "failed"') && !rest.includes('The branch has commits');
  if (isReview) {
    return {
      kind: 'review',
      order: order?.[2],
      file: fileToReview(rest, first),
      fromPoint: undefined,
      points: [],
    };
  }
  return {
    kind: 'write',
    order: order?.[2],
    // After a point without a file, the file of the task would undo the work of earlier rounds.
    file: newest?.file ?? (hasOnlyFailed || points.length === 0 ? first : undefined),
    fromPoint: newest?.number,
    points: hasOnlyFailed
      ? []
      : points.map(({ number, file }) => ({
          number,
          hasFile: file !== undefined && file.path === newest?.file?.path,
        })),
  };
}

/** A later comment with a code block has replaced the file of the task. Undefined when the prompt has only a part of that comment. */
function fileToReview(prompt: string, ordered: FileOrder | undefined): FileOrder | undefined {
  const [, later = ''] = prompt.split(/^# Later comments$/m);
  let file = ordered;
  for (const [, , body = ''] of later.matchAll(/^<comment-([0-9a-f]+)>\n([\s\S]*?)\n<\/comment-\1>/gm))
    file = body.endsWith('characters are not shown]')
      ? undefined
      : (fileOrderIn(body, ordered?.path) ?? file);
  return file;
}

/**
 * The file that a text names, with the content of its first code block. Undefined when the text has no path or no code block.
 *
 * @param knownPath for a text without a path
 */
export function fileOrderIn(source: string, knownPath?: string): FileOrder | undefined {
  // Browsers send the text of a form with the line ends of Windows.
  const text = source.replaceAll('\r\n', '\n');
  const block = /^(`{3,})[^\n`]*\n([\s\S]*?)^\1\s*$/m.exec(text);
  const prose = block === null ? text : text.replace(block[0], '');
  const path =
    [...prose.matchAll(PATHS)].map(([, quoted, plain]) => quoted ?? plain ?? '').find(isFilePath) ??
    knownPath;
  return block === null || path === undefined ? undefined : { path, content: block[2] ?? '' };
}

/** A relative path inside the folder, and outside git's own. */
function isFilePath(path: string): boolean {
  const isPlain = /^[\w@./\P{ASCII}-]+$/u.test(path) && path.length <= PATH_CHARACTERS_MAX;
  const parts = path.split('/');
  const hasName = /\.\w+$|^(?:Makefile|Dockerfile|LICENSE)$/.test(parts.at(-1) ?? '');
  return isPlain && hasName && !parts.some((part) => ['', '.', '..', '.git'].includes(part));
}

/** What the built-in agent says about a file that it has written. A title replaces that of the pull request, so a correction has none. */
export function writtenFile(
  path: string,
  { isNew, fromPoint }: { readonly isNew: boolean; readonly fromPoint: number | undefined },
): { readonly title?: string; readonly summary: string } {
  const source = fromPoint === undefined ? 'the issue' : `point ${fromPoint} of the feedback`;
  const title = `${isNew ? 'Add' : 'Update'} ${path}`;
  const summary = `\`${path}\` has the content of the code block in ${source}. The built-in agent wrote it and did not run it.`;
  return isNew || fromPoint === undefined ? { title, summary } : { summary };
}

/**
 * The built-in agent approves when the file has the requested content. Git may have changed its line ends.
 *
 * @param present undefined when the file is missing
 */
export function verdictOn(file: FileOrder | undefined, present: string | undefined): object {
  if (file === undefined)
    return { outcome: 'approved', summary: 'The built-in agent knows no file to compare.' };
  const { path, content } = file;
  const text = present?.replaceAll('\r\n', '\n');
  if (text === content) return { outcome: 'approved', summary: `\`${path}\` has the requested content.` };
  const wanted = content.split('\n');
  const index = text?.split('\n').findIndex((line, at) => line !== wanted[at]) ?? -1;
  const finding = {
    path,
    line: index === -1 ? null : index + 1,
    blocking: true,
    text: text === undefined ? 'The file is missing.' : 'The file has another content than requested.',
  };
  return { outcome: 'changes_requested', summary: `\`${path}\` is not as requested.`, findings: [finding] };
}
