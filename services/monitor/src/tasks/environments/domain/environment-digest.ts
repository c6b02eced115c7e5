import { readRulesFile } from '@whoosh/repository-rules';
import { canonicalJson, type Instant, sha256Hex } from '@whoosh/stdx';

/**
 * The digest changes with each rule that can change the result of a check, but not with comments, layout or other rules. Digests are
 * stored: a release that computes another one for the same file runs the checks of all open pull requests again.
 *
 * @param source the text of `.whoosh.yaml`, if there is one
 * @param secrets when each stored secret was last changed. Only those that the file names count
 */
export function environmentDigest(source: string | undefined, secrets: ReadonlyMap<string, Instant>): string {
  const file = readRulesFile(source);
  if (typeof file === 'string') return sha256Hex(source ?? '');
  const { tools, install, services, setup, env, path, checks, image, limits } = file;
  const rules = { tools, install, services, setup, env, path, checks, image, minutes: limits.turn_minutes };
  const versions = Object.fromEntries(file.secrets.map((name) => [name, secrets.get(name) ?? null]));
  return sha256Hex(canonicalJson({ ...rules, secrets: versions }));
}

export function usesSecrets(source: string | undefined): boolean {
  const file = readRulesFile(source);
  return typeof file !== 'string' && file.secrets.length > 0;
}
