/** Joins the patterns that apply to a file. A file of an unknown language gets those of all languages. */
import { COMMON_SYNTAX, HASH_COMMENTS, SLASH_COMMENTS } from './conventions.ts';
import { findLanguage } from './files.ts';
import { type Comments, type Language, type TestSyntax } from './language.ts';
import { LANGUAGES } from './list.ts';
import { anyOf } from './patterns.ts';

export interface Syntax {
  readonly comments: Required<Omit<Comments, 'directives'>> & { readonly directives: RegExp };
  readonly tests: Readonly<Record<keyof TestSyntax, RegExp>>;
  /** Whether each line is a command, which can run further commands in its strings. */
  readonly hasCommands: boolean;
}

/** Settings and build files that have `#` comments, such as `tox.ini`. */
const SETTINGS_FILE = /\.(?:rake|ya?ml|toml|ini|cfg|cmake|txt|mk)$/;
/** A file such as `bin/check` is most likely a script. */
const WITHOUT_ENDING = /(?:^|\/)[^./]+$/;

const SCRIPT: Partial<Language> = { comments: allComments(HASH_COMMENTS), hasCommands: true };
const SETTINGS: Partial<Language> = { comments: allComments(HASH_COMMENTS) };
const UNKNOWN: Partial<Language> = {};
const joined = new Map<Partial<Language>, Syntax>();

export function findSyntax(path: string): Syntax {
  const language =
    findLanguage(path) ??
    (WITHOUT_ENDING.test(path) ? SCRIPT : SETTINGS_FILE.test(path) ? SETTINGS : UNKNOWN);
  return joined.getOrInsertComputed(language, joinSyntax);
}

/** The comments of all languages whose line comments begin in the same way. */
function allComments({ line }: Comments): Comments {
  const all = LANGUAGES.flatMap(({ comments }) => (comments?.line === line ? [comments] : []));
  return {
    line,
    blocks: all.flatMap(({ blocks = [] }) => blocks),
    directives: all.flatMap(({ directives = [] }) => directives),
  };
}

function joinSyntax({
  comments = allComments(SLASH_COMMENTS),
  tests,
  hasCommands = false,
}: Partial<Language>): Syntax {
  const sources = [COMMON_SYNTAX, ...(tests ? [tests] : LANGUAGES.map((language) => language.tests))];
  const join = (kind: keyof TestSyntax): RegExp => anyOf(sources.flatMap((source) => source?.[kind] ?? []));
  return {
    hasCommands,
    comments: {
      blocks: [],
      ...comments,
      directives: new RegExp(`^(?:${anyOf(comments.directives ?? []).source})`),
    },
    tests: {
      declarations: join('declarations'),
      titledCalls: join('titledCalls'),
      curriedCalls: join('curriedCalls'),
      attributes: join('attributes'),
      testAttributes: join('testAttributes'),
      functions: join('functions'),
      groups: join('groups'),
      skips: join('skips'),
      focuses: join('focuses'),
      earlyEnds: join('earlyEnds'),
      assertions: join('assertions'),
      assertingCommands: hasCommands ? join('assertingCommands') : anyOf([]),
      outputComments: join('outputComments'),
      failures: join('failures'),
      imports: join('imports'),
      importStatements: join('importStatements'),
      compileErrors: join('compileErrors'),
    },
  };
}
