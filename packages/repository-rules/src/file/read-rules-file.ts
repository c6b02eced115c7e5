import { type Document, isAlias, isMap, isNode, isScalar, LineCounter, parseDocument } from 'yaml';
import { cleanFile } from '@whoosh/stdx';
import { explainIssue, findProblems, type Problem } from './problems.ts';
import { RulesFile } from './rules-file.ts';

const FILE_CHARACTERS_MAX = 1_000_000;
const ALIASES_MAX = 100;
const PROBLEMS_SHOWN_MAX = 5;
const PLACE_CHARACTERS_MAX = 120;

/**
 * Returns a text with the problem when the file is invalid.
 *
 * @param source the file's text; undefined when the repository has no such file
 */
export function readRulesFile(source: string | undefined = ''): RulesFile | string {
  if (source.length > FILE_CHARACTERS_MAX) return `it has more than ${FILE_CHARACTERS_MAX} characters`;
  const text = cleanFile(source);
  if (text.includes('\0')) return 'it is not UTF-8 text: save it as UTF-8';
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, logLevel: 'error' });
  const [broken] = document.errors;
  if (broken !== undefined) return `it is not valid YAML: ${broken.message.replace(/:?\n.*/s, '')}`;
  let content: unknown;
  try {
    content = toContent(document);
  } catch (error) {
    return `it is not valid YAML: ${error instanceof Error ? error.message : String(error)}`;
  }
  const read = RulesFile.safeParse(content, { reportInput: true });
  const problems = read.success
    ? findProblems(read.data)
    : read.error.issues.flatMap((it) => explainIssue(it));
  if (read.success && problems.length === 0) return read.data;
  const shown = problems
    .slice(0, PROBLEMS_SHOWN_MAX)
    .map((problem) => `${placeOf(problem, document, lineCounter)}: ${problem.message}`);
  const hidden = problems.length - shown.length;
  return [...shown, ...(hidden > 0 ? [`and ${hidden} more`] : [])].join('; ');
}

/** Throws for an alias without an anchor, and for too many aliases. */
function toContent(document: Document): unknown {
  const content: unknown = document.toJS({ maxAliasCount: ALIASES_MAX }) ?? {};
  if (!isMap(document.contents)) return content;
  // A key whose entries are all commented out has the value null.
  const keys = Object.entries(content as object).filter(
    ([key, value]) => value !== null || !Object.hasOwn(RulesFile.shape, key),
  );
  const env = document.get('env');
  if (!isMap(env)) return Object.fromEntries(keys);
  // A variable keeps its spelling: as numbers, 3.10 would become 3.1, and 007 would become 7.
  const variables = env.items.map(({ key, value }) => {
    const node = isAlias(value) ? value.resolve(document) : value;
    return [String(key), isScalar(node) ? node.source : (node ?? '')];
  });
  return Object.fromEntries([...keys, ['env', Object.fromEntries(variables)]]);
}

function placeOf({ path }: Problem, document: Document, lines: LineCounter): string {
  if (path.length === 0) return 'the file';
  const name = `\`${path.join('.').replaceAll(/[`\s]/g, ' ').slice(0, PLACE_CHARACTERS_MAX)}\``;
  for (let length = path.length; length > 0; length -= 1) {
    const parent = document.getIn(path.slice(0, length - 1), true);
    const node = isMap(parent)
      ? parent.items.find(({ key }) => String(key) === path[length - 1])?.key
      : document.getIn(path.slice(0, length), true);
    if (isNode(node) && node.range) return `${name} in line ${lines.linePos(node.range[0]).line}`;
  }
  return name;
}
