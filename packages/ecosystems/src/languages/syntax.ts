/** Joins what applies to a file. */
import { HASH_COMMENTS } from './conventions.ts';
import { findLanguage } from './files.ts';
import { type Comments, type Grammar, type Language } from './language.ts';
import { LANGUAGES } from './list.ts';
import { anyOf } from './patterns.ts';
import { shell } from './shell/index.ts';

export interface Syntax extends Pick<Language, 'rewrite' | 'hasCommands'> {
  readonly grammar: Grammar | undefined;
  readonly comments: { readonly line: string; readonly directives: RegExp };
}

/** Settings and build files that have `#` comments, such as `tox.ini` and `Makefile`. */
const SETTINGS_FILE = /\.(?:rake|ya?ml|toml|ini|cfg|cmake|txt|mk)$|(?:^|\/)[^./]+$/;
/** A file such as `bin/check` is most likely a script. */
const SCRIPT_FILE = /(?:^|\/)(?!\w*file$)[^./A-Z]+$/;

/** These apply where the language is unknown, or does not describe its comments. */
const USUAL_COMMENTS: Comments = {
  line: '//',
  directives: LANGUAGES.flatMap(({ comments }) => comments?.directives ?? []),
};

export function findSyntax(path: string): Syntax {
  const language = findLanguage(path) ?? (SCRIPT_FILE.test(path) ? shell : undefined);
  const { line, directives = [] } =
    language?.comments ?? (SETTINGS_FILE.test(path) ? HASH_COMMENTS : USUAL_COMMENTS);
  return {
    ...language,
    grammar: language?.grammars?.find(({ files }) => files?.test(path) !== false),
    comments: { line, directives: new RegExp(`^(?:${anyOf(directives).source})`) },
  };
}
