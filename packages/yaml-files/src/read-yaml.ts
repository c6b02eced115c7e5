import { type Document } from 'yaml';
import type * as z from 'zod';
import { removeEmptyKeys } from './empty-keys.ts';
import { explainIssue } from './explain-issue.ts';
import { fitScalars, keepSpelling } from './fit-scalars.ts';
import { type ParsedYaml, parseYaml } from './parse-yaml.ts';
import { findNode, type Path, type Problem, type YamlProblem } from './problem.ts';
import { nearMisses, type ProblemAt, syntaxError } from './syntax-problems.ts';

const ALIASES_MAX = 100;
const CHARACTERS_MAX = 1_000_000;

export interface YamlOptions {
  readonly charactersMax?: number;
  /** Changes the document before the schema checks it. */
  readonly prepare?: (document: Document) => void;
  /** An empty key counts as missing where a list or a mapping belongs. With this, it does so everywhere. */
  readonly allowsEmptyScalars?: boolean;
  /** Near misses are accepted at these paths, because a sentence keeps its sense with them. */
  readonly isProse?: (path: Path) => boolean;
  /** Replaces the usual explanation of what the schema has rejected. */
  readonly explain?: (error: z.ZodError, content: unknown) => readonly Problem[];
}

export interface YamlReading<Value> {
  /** Undefined when there are problems. */
  readonly value: Value | undefined;
  readonly problems: readonly YamlProblem[];
  /** Adds the place to a finding of the caller. */
  readonly locate: (problem: Problem) => YamlProblem;
  /** The value at a path as the file has it, with its quotes and line ends. */
  readonly written: (path: Path) => string;
}

/** Reads YAML or JSON. A file without content counts as one without keys. Never throws for the text, and quotes no value. */
export function readYaml<Value>(
  source: string,
  schema: z.ZodType<Value>,
  options: YamlOptions = {},
): YamlReading<Value> {
  const { charactersMax = CHARACTERS_MAX, isProse } = options;
  const isTooLong = source.length > charactersMax;
  const parsed = parseYaml(isTooLong ? '' : source);
  const { text, document, lines } = parsed;
  const at = ({ offset, path, message }: ProblemAt): YamlProblem => {
    const { line, col } = lines.linePos(offset);
    return { path, message, line: Math.max(1, line), column: Math.max(1, col) };
  };
  const locate = (problem: Problem) => at({ ...problem, offset: findNode(document, problem.path).offset });
  const written = (path: Path) =>
    text.slice(...(findNode(document, path).node?.range?.slice(0, 2) ?? [0, 0]));
  const reading = { value: undefined, locate, written };
  if (isTooLong)
    return {
      ...reading,
      problems: [locate({ path: [], message: `the file has more than ${charactersMax} characters` })],
    };
  const broken = syntaxError(parsed);
  const found =
    broken === undefined ? nearMisses(parsed).filter(({ path }) => isProse?.(path) !== true) : [broken];
  if (found.length > 0) return { ...reading, problems: found.map(at) };
  const { value, problems } = check(parsed, schema, options);
  return { ...reading, value, problems: problems.map(locate) };
}

function check<Value>(
  { document }: ParsedYaml,
  schema: z.ZodType<Value>,
  { prepare, explain, allowsEmptyScalars = false }: YamlOptions,
): { value?: Value; problems: readonly Problem[] } {
  keepSpelling(document);
  prepare?.(document);
  // The second pass has the converted values.
  for (let isLast = false; ; isLast = true) {
    let content: unknown;
    try {
      content = document.toJS({ maxAliasCount: ALIASES_MAX }) ?? {};
    } catch {
      const message = `not valid YAML: it may use up to ${ALIASES_MAX} aliases, and \`<<\` needs an alias of keys with values`;
      return { problems: [{ path: [], message }] };
    }
    const read = schema.safeParse(content, { reportInput: true });
    if (read.success) return { value: read.data, problems: [] };
    if (!isLast) {
      const isFitted = fitScalars(document, read.error.issues);
      if (removeEmptyKeys(document, read.error.issues, allowsEmptyScalars) || isFitted) continue;
    }
    return {
      problems:
        explain?.(read.error, content) ?? read.error.issues.flatMap((issue) => explainIssue(issue, schema)),
    };
  }
}
