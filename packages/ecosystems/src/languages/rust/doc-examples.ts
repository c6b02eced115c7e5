/** The code blocks in documentation comments. */
import { type DocExamples } from '../language.ts';

/** Matches `pub async fn total` or `impl Display for Cart`. */
const ITEM =
  /^\s*(?:pub\S* )?(?:(?:const|async|unsafe) )*(?:(?:fn|struct|enum|trait|type|const|static|mod|macro_rules!) (?<name>\w+)|(?<name>impl\b[^{]*))/;
/** Matches one line, or as a whole: the comment lines from a `///` on, all `//!` lines in a row, or an attribute such as `#[cfg(…)]` on several lines. */
const PART =
  /(?<outer>(?=[ \t]*\/\/\/)(?:[ \t]*\/\/[^\n]*\n)+)|(?<inner>(?:\/\/![^\n]*\n)+)|[ \t]*#\[[^\]]{0,1000}\][^\n]*\n|[^\n]*\n?/g;
/** Matches the marks of a code block that runs, such as `rust,should_panic`. */
const RUNS = /^(?:rust|should_panic|edition\d+|[, ])*$/;

export const docExamples: DocExamples = {
  runByDefault: true,
  *findComments(text) {
    // Attributes and plain comments can stand between the documentation and its item.
    let pending: { start: number; end: number } | undefined;
    for (const { 0: part, index: start, groups = {} } of text.matchAll(PART)) {
      const end = start + part.length;
      if (groups['inner']) yield { name: '', start, end };
      else if (groups['outer']) pending = { start, end };
      else if (/^\s*(?:#\[|\/\/)/.test(part)) pending ??= { start, end: start };
      else {
        const name = ITEM.exec(part)?.groups?.['name']?.trim();
        if (name !== undefined) yield { name, start, end: start, ...pending };
        pending = undefined;
      }
    }
  },
  readExamples(comment) {
    const blocks = comment.replaceAll(/^[ \t]*(?:\/\/[/!] ?)?|\r/gm, '').matchAll(/^```(.*)\n([^]*?)^```/gm);
    return [...blocks].flatMap(([, marks = '', code = '']) =>
      RUNS.test(marks) ? code.trim().split('\n') : [],
    );
  },
};
