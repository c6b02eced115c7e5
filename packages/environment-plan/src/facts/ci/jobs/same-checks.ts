/** Tells whether a check only repeats another one. */
import { runnerCommand } from '@whoosh/ecosystems';
import { isVersionText } from '../read/matrix.ts';
import { type JobLine } from '../translate/job-facts.ts';
import { checksNothing, testSignature } from '../translate/roles.ts';
import { CONVERTS, isInstall } from './late-lines.ts';

/** These variables decide only about output, caches and versions. */
const WITHOUT_EFFECT = /COV|COLOR|CACHE|REPORT|JUNIT|VERSION|UNBUFFERED|^CI$/i;
const STRICTER_OPTION = /-race\b|(?:fail-under|[tT]hreshold|check-coverage)\S*/g;

export interface Identity {
  readonly signature: string;
  readonly variables: ReadonlySet<string>;
  /** What else can make it fail: earlier lines of its job, and options. */
  readonly traits: ReadonlySet<string>;
  /** The commands that its script runs beside the tests. */
  readonly others: ReadonlySet<string>;
}

/** @param earlier the lines of its job before it */
export function identify(line: JobLine, earlier: readonly JobLine[] = []): Identity {
  const { role, reached, env, prelude, text } = line;
  // A script can set variables too, as in `DB=mysql pytest`.
  const assigned = [...prelude, text, ...reached.flatMap(({ words, statement }) => statement ?? words)]
    .join(' ')
    .matchAll(/(?<![\w-])(?!PATH)([A-Z][A-Z\d_]*)=(\S*)/g)
    .map(([, name = '', value = '']) => [name, value] as const);
  const variables = [...Object.entries(env), ...assigned].filter(
    ([name, value]) => !WITHOUT_EFFECT.test(name) && !isVersionText(value),
  );
  const traits = [
    ...earlier
      .filter((it) => it.role === 'setup' && !isInstall(it) && !/^mkdir |cov/.test(it.text))
      .map((it) => withoutVersions(it.text)),
    ...reached.flatMap(({ words }) => words.join(' ').match(STRICTER_OPTION) ?? []),
  ];
  const others = reached.filter(
    (it) => !checksNothing(it) && !runnerCommand(it.bare) && !CONVERTS.test(it.bare),
  );
  return {
    signature: reached.length === 0 ? text : testSignature(reached),
    variables: new Set(role === 'tests' ? [...new Map(variables)].map((it) => it.join('=')) : []),
    traits: new Set(role === 'tests' ? traits : []),
    others: new Set(role === 'tests' ? others.map(({ bare }) => withoutVersions(bare)) : []),
  };
}

/** Whether `other` runs the same command, with at least the same variables and further commands. */
export function hasSameCommand(one: Identity, other: Identity): boolean {
  return (
    one.signature === other.signature &&
    one.variables.isSubsetOf(other.variables) &&
    one.others.isSubsetOf(other.others)
  );
}

export function repeats(one: Identity, earlier: Identity): boolean {
  const hasSameVariables = one.variables.size === earlier.variables.size;
  return hasSameCommand(one, earlier) && hasSameVariables && one.traits.isSubsetOf(earlier.traits);
}

export function repeatsApartFromVersions(one: Identity, earlier: Identity): boolean {
  const plain = (it: Identity): Identity => ({ ...it, signature: withoutVersions(it.signature) });
  return repeats(plain(one), plain(earlier));
}

/** The variables and the setup of another version belong to that version. */
export function repeatsInOtherVersion(one: Identity, earlier: Identity): boolean {
  return (
    withoutVersions(one.signature) === withoutVersions(earlier.signature) &&
    one.others.isSubsetOf(earlier.others)
  );
}

export function withoutVersions(text: string): string {
  return text.replaceAll(/\d[\d.x*]*|\b(?:latest|lts\S*|(?:old)?stable)\b/g, '');
}
