/** Tells whether a check only repeats another one. */
import { buildsProject, LINT_RULES } from '@whoosh/ecosystems';

import { isVersionText } from '../read/matrix.ts';
import { type JobLine } from '../translate/job-facts.ts';
import { testSignature } from '../translate/roles.ts';
import { isInstall } from './late-lines.ts';

/** These variables decide only about output, caches and versions. */
const WITHOUT_EFFECT = /COV|COLOR|CACHE|REPORT|JUNIT|VERSION|UNBUFFERED|^CI$/i;
const STRICTER_OPTION = /-race\b|(?:fail-under|[tT]hreshold|check-coverage)\S*/g;

export interface Identity {
  readonly signature: string;
  readonly variables: ReadonlySet<string>;
  /** What else can make it fail: earlier lines of its job, options, and the other commands of its script. */
  readonly traits: ReadonlySet<string>;
}

/** @param earlier the lines of its job before it */
export function identify(
  { role, reached, env, prelude, text }: JobLine,
  earlier: readonly JobLine[],
): Identity {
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
    ...reached.flatMap(({ bare }) => (buildsProject(bare) || LINT_RULES.isLintCommand(bare) ? bare : [])),
    ...reached.flatMap(({ words }) => words.join(' ').match(STRICTER_OPTION) ?? []),
  ];
  return {
    signature: reached.length === 0 ? text : testSignature(reached),
    variables: new Set(role === 'tests' ? [...new Map(variables)].map((it) => it.join('=')) : []),
    traits: new Set(role === 'tests' ? traits : []),
  };
}

/** Whether `other` runs the same command, with at least the same variables. */
export function hasSameCommand(one: Identity, other: Identity): boolean {
  return one.signature === other.signature && one.variables.isSubsetOf(other.variables);
}

export function repeats(one: Identity, earlier: Identity): boolean {
  return (
    hasSameCommand(one, earlier) && hasSameCommand(earlier, one) && one.traits.isSubsetOf(earlier.traits)
  );
}

/** The variables and the setup of another version belong to that version. */
export function repeatsInOtherVersion(one: Identity, earlier: Identity): boolean {
  return withoutVersions(one.signature) === withoutVersions(earlier.signature);
}

export function withoutVersions(text: string): string {
  return text.replaceAll(/\d[\d.x*]*|\b(?:latest|lts\S*|(?:old)?stable)\b/g, '');
}
