import { type Secret } from '@whoosh/lifecycle/config';

/**
 * Problems of a secret and `<NAME>_PREVIOUS`, which is valid too during a rotation. The former secret needs a
 * present one, and both must differ.
 */
export function rotationProblems<Name extends string>(
  name: Name,
  variables: Readonly<Partial<Record<Name | `${Name}_PREVIOUS`, Secret | undefined>>>,
): string[] {
  const previousName = `${name}_PREVIOUS` as const;
  const { [name]: current, [previousName]: previous } = variables;
  if (previous === undefined) return [];
  if (current === undefined) return [`${previousName} is set without ${name}`];
  return current.reveal() === previous.reveal() ? [`${previousName}: must not be the same as ${name}`] : [];
}
