/** What the lines `@whoosh allow PATH…` of maintainers mean for a proof. This file loads no schema. */
import type { Proof } from './proof.ts';
import type { Consent } from './work-context.ts';
import { type WorkFields, workRules } from './work-kinds.ts';

/** A longer list of paths is no command. */
export const ALLOW_LINE_CHARACTERS_MAX = 4_000;

type Weakened = Partial<Pick<Proof, 'weakened' | 'weakened_files' | 'consents'>>;

/** Whether the work needs consent for each changed expectation. The verifier adds the reasons that lie in the change. */
export function keepsExpectations(
  task: WorkFields,
  { isStep, hasReviewer }: { readonly isStep: boolean; readonly hasReviewer: boolean },
): boolean {
  return isStep || !hasReviewer || workRules(task).evidence.keepsExpectations === true;
}

export function withoutAllowed(paths: readonly string[], consents: readonly Consent[] = []): string[] {
  return paths.filter((path) => !consents.some((consent) => consent.paths.includes(path)));
}

/** The files that a maintainer still has to allow. */
export function unallowedFiles(proof: Weakened | undefined): string[] {
  return withoutAllowed(proof?.weakened_files ?? [], proof?.consents);
}

/** Whether tests are weakened without consent. No consent covers a proof that names no files. */
export function lacksConsent(proof: Weakened | undefined): boolean {
  if (!proof?.weakened?.length) return false;
  return !proof.weakened_files?.length || unallowedFiles(proof).length > 0;
}

/** Gives a proof the consents that concern its files, in place of any that it has. */
export function withConsents({ consents: _earlier, ...proof }: Proof, all: readonly Consent[] = []): Proof {
  const consents = [...new Set(all.map(({ by }) => by))]
    .map((by) => ({
      by,
      paths: (proof.weakened_files ?? []).filter((path) =>
        all.some((consent) => consent.by === by && consent.paths.includes(path)),
      ),
    }))
    .filter(({ paths }) => paths.length > 0);
  return { ...proof, ...(consents.length > 0 && { consents }) };
}

/** One sentence of plain text for each person, without its period. */
export function describeConsents({ consents = [] }: Weakened): string[] {
  return consents.map(({ by, paths }) => `${by} has allowed the change of ${paths.join(', ')}`);
}

/** Whether a word of the line names a file: it has an extension or a folder. Without quotes, it has no punctuation of a remark. */
export function isPathWord(word: string): boolean {
  if (/^".+"$/.test(word)) return /\.\w+"$|\/../.test(word) || word.startsWith('"./');
  return (
    /^(?![-+])[\p{L}\p{M}\d_./@$+=%#()[\]-]+(?<![.)\]/])$/u.test(word) &&
    /(?<!\.)\.\w+$|\/..|^\.\//.test(word)
  );
}

/** The line that allows these files. Those that do not fit are offered after it is written. */
export function allowLine(paths: readonly string[]): string {
  let line = '@whoosh allow';
  for (const path of paths) {
    const name = path.replaceAll(/[\r\n]/g, ' ');
    const word = [name, `"${name}"`, `./${name}`].find(isPathWord) ?? `"./${name}"`;
    if (line.length + word.length < ALLOW_LINE_CHARACTERS_MAX) line += ` ${word}`;
  }
  return line;
}
