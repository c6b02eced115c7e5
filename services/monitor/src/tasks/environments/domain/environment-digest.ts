import { readRulesFile } from '@whoosh/repository-rules';
import { canonicalJson, type Instant, sha256Hex } from '@whoosh/stdx';

/**
 * The digest changes with each rule that can change the result of a check, but not with comments, layout or other rules. Digests are
 * stored: a release that computes another one for the same file runs the checks of all open pull requests again.
 *
 * @param source the text of `.whoosh.yaml`, if there is one
 * @param secrets when each stored secret was last changed. Only those that the file names count
 * @param workflows the result of `workflowsDigest`, where the workflows count
 */
export function environmentDigest(
  source: string | undefined,
  secrets: ReadonlyMap<string, Instant>,
  workflows?: string,
): string {
  const file = readRulesFile(source);
  if (typeof file === 'string') return sha256Hex(source ?? '');
  const { tools, install, services, setup, env, path, checks, image, limits } = file;
  const rules = {
    tools,
    install,
    services,
    setup,
    env,
    path,
    checks,
    image,
    minutes: limits.check_minutes ?? limits.turn_minutes,
  };
  const versions = Object.fromEntries(file.secrets.map((name) => [name, secrets.get(name) ?? null]));
  return sha256Hex(canonicalJson({ ...rules, secrets: versions, workflows }));
}

export function usesSecrets(source: string | undefined): boolean {
  const file = readRulesFile(source);
  return typeof file !== 'string' && file.secrets.length > 0;
}

export function usesWorkflows(source: string | undefined): boolean {
  const file = readRulesFile(source);
  return typeof file !== 'string' && file.checks === undefined;
}

/** Comments and empty lines do not count. Without a workflow, the result is undefined. */
export function workflowsDigest(texts: readonly string[]): string | undefined {
  const lines = texts.flatMap((text) => text.split(/\r?\n/)).filter((line) => !/^\s*(#|$)/.test(line));
  return lines.length === 0 ? undefined : sha256Hex(lines.join('\n'));
}

/** Returns the possible files of the local actions that a workflow uses. */
export function localActionFiles(workflow: string): string[] {
  return [...workflow.matchAll(/\buses["']?: *["']?\.\/([\w./-]*\w)/g)].flatMap(([, folder = '']) =>
    /\.ya?ml$|\.\./.test(folder) ? [] : [`${folder}/action.yml`, `${folder}/action.yaml`],
  );
}
