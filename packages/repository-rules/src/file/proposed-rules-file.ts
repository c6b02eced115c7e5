import { parseDocument, stringify } from 'yaml';
import { cleanFile } from '@whoosh/stdx';
import { type EnvironmentPlan } from '../plan.ts';
import { serviceEntries } from './service-entries.ts';
import { readRulesFile } from './read-rules-file.ts';

const STYLE = { lineWidth: 0 };

/**
 * The text of `.whoosh.yaml` with the guessed steps of a plan. Undefined when there is nothing to add.
 * It adds only missing keys: recognition goes on to complete `tools`, `env` and `path`.
 */
export function proposedRulesFile(source: string | undefined, plan: EnvironmentPlan): string | undefined {
  const text = cleanFile(source ?? '');
  const file = readRulesFile(text);
  if (typeof file === 'string') return undefined;
  const document = parseDocument(text);
  // The key `install` would switch off the guessed part that precedes the file's own setup.
  const mayAddInstall = (file.setup || undefined) === plan.setup?.run || !document.has('setup');
  const guessed = Object.entries(guessedKeys(plan, mayAddInstall && !document.has('install')));
  const added = guessed.filter(([key, value]) => Object.keys(value ?? {}).length > 0 && !document.has(key));
  if (added.length === 0) return undefined;

  const separator = text === '' ? '' : text.endsWith('\n') ? '\n' : '\n\n';
  const appended = `${text}${separator}${stringify(Object.fromEntries(added), STYLE)}`;
  if (typeof readRulesFile(appended) !== 'string') {
    return source?.includes('\r\n') ? appended.replaceAll('\n', '\r\n') : appended;
  }
  // Lines cannot be appended to a file in braces, or to an indented one.
  for (const [key, value] of added) document.set(key, document.createNode(value));
  const rewritten = document.toString(STYLE);
  return typeof readRulesFile(rewritten) === 'string' ? undefined : rewritten;
}

function guessedKeys(
  plan: EnvironmentPlan,
  withInstall: boolean,
): Record<string, object | string | undefined> {
  const { install, setup } = plan;
  return {
    // The file cannot name two versions of a package, and recognition goes on to add the second one.
    tools: plan.tools
      .filter(({ homeVariable }) => homeVariable === undefined)
      .map(({ spec, probe }) => (probe === undefined ? spec : { package: spec, unless: probe })),
    install: withInstall && install !== undefined ? { run: install.run, key: install.key } : undefined,
    services: serviceEntries(plan.services),
    setup: withInstall ? setup?.run : undefined,
    env: plan.env,
    path: plan.path,
    checks: plan.checks.map(({ name, run: line, reports, paths, prepare }) => {
      const run = prepare === undefined ? line : `${prepare} && ${line}`;
      if (paths !== undefined)
        return { name, run, ...(reports.length > 0 && { report: reports }), paths: [...paths] };
      if (reports.length > 0) return { name, run, report: reports };
      return name === run ? run : { name, run };
    }),
  };
}
