import { Document, isMap, isScalar, isSeq } from 'yaml';
import { cleanFile, truncateAfter } from '@whoosh/stdx';
import { parseYaml } from '@whoosh/yaml-files';
import { LEFT_OUT_REASONS } from '../plan/left-out-reasons.ts';
import { type Check, type EnvironmentPlan, type LeftOut, type Tool } from '../plan/plan.ts';
import { readRulesFile, type RulesFile } from '@whoosh/repository-rules';

const STYLE = { lineWidth: 0 };
const COMMENT_CHARACTERS_MAX = 200;

/**
 * The text of `.whoosh.yaml` with the guessed or translated steps of a plan, and their sources as comments. Undefined when there is nothing
 * to add. A guess adds only missing keys, because recognition goes on to complete `tools`, `env` and `path`.
 */
export function proposedRulesFile(
  source: string | undefined,
  plan: EnvironmentPlan,
  leftOut: readonly LeftOut[] = plan.leftOut,
): string | undefined {
  const text = cleanFile(source ?? '');
  const file = readRulesFile(text);
  if (typeof file === 'string') return undefined;
  const document: Document = parseYaml(text).document;
  const before = JSON.stringify(document);
  if (plan.workflows) completeKeys(document, file, plan);
  const isEdited = JSON.stringify(document) !== before;
  // The key `install` would switch off the guessed part that precedes the file's own setup.
  const mayAddInstall = (file.setup || undefined) === plan.setup?.run || !document.has('setup');
  const withInstall = plan.workflows !== undefined || (mayAddInstall && !document.has('install'));
  const added = Object.entries(planKeys(plan, withInstall)).filter(
    ([key, value]) => (value === false || Object.keys(value ?? {}).length > 0) && !document.has(key),
  );
  if (added.length === 0 && !isEdited) return undefined;

  const write = (target: Document): string => {
    for (const [key, value] of added) target.set(target.createNode(key), target.createNode(value));
    for (const { key } of isMap(target.contents) ? target.contents.items : [])
      if (isScalar(key)) key.commentBefore ??= comment(describeSources(key.value, plan, file));
    const omitted = leftOut.map(
      (item) => `Left out of ${item.file}, because ${LEFT_OUT_REASONS[item.reason]}: ${item.text}`,
    );
    target.comment = [target.comment, comment(omitted)].filter(Boolean).join('\n');
    return target.toString(STYLE);
  };
  const separator = text === '' ? '' : text.endsWith('\n') ? '\n' : '\n\n';
  const appended = `${text}${separator}${write(new Document({}))}`;
  // Lines cannot be appended to a file in braces, or to an indented one.
  const proposed =
    isEdited || (typeof readRulesFile(appended) === 'string' && isMap(document.contents))
      ? write(document)
      : appended;
  if (typeof readRulesFile(proposed) === 'string') return undefined;
  return source?.includes('\r\n') ? proposed.replaceAll('\n', '\r\n') : proposed;
}

/** With `checks`, no workflow is read any more. So what it has added to a key of the file must be written down too. */
function completeKeys(document: Document, file: RulesFile, plan: EnvironmentPlan): void {
  for (const key of Object.keys(planKeys(plan, true)))
    if (document.has(key) && !document.get(key) && document.get(key) !== false) document.delete(key);
  for (const [key, entries] of Object.entries({ env: plan.env, services: serviceEntries(plan) })) {
    const own = document.get(key);
    for (const [name, value] of Object.entries(entries))
      if (isMap(own) && !own.has(name)) own.set(name, document.createNode(value));
  }
  const lists = {
    tools: plan.tools.filter(({ isGuessed }) => isGuessed).flatMap(toolEntry),
    path: plan.path.filter((folder) => !file.path?.includes(folder)),
  };
  for (const [key, items] of Object.entries(lists)) {
    const own = document.get(key);
    for (const item of items) if (isSeq(own)) own.add(document.createNode(item));
  }
  if (file.setup && plan.setup && file.setup !== plan.setup.run) document.set('setup', plan.setup.run);
}

function planKeys(
  plan: EnvironmentPlan,
  withInstall: boolean,
): Record<string, object | string | false | undefined> {
  const { install, setup, workflows } = plan;
  // Without `false`, the guess would add an install and a setup that the workflow does not have.
  const installed = install ? { run: install.run, key: install.key } : workflows && false;
  return {
    tools: plan.tools.flatMap(toolEntry),
    install: withInstall ? installed : undefined,
    services: serviceEntries(plan),
    setup: withInstall ? setup?.run : undefined,
    env: plan.env,
    path: plan.path,
    checks: plan.checks.map(checkEntry),
  };
}

/** The value of `services` for a YAML file, in which each server takes one line. */
function serviceEntries({ services }: EnvironmentPlan): Record<string, unknown> {
  return Object.fromEntries(
    services.map(({ name, run, ready, server }): [string, unknown] => {
      if (server === undefined) return [name, { run, ready }];
      const isBare = Object.keys(server).length === 1;
      return [name, isBare ? server.server : new Document().createNode(server, { flow: true })];
    }),
  );
}

/** The file cannot name two versions of a package, and recognition goes on to add the second one. */
function toolEntry({ spec, probe, homeVariable }: Tool): (string | object)[] {
  if (homeVariable !== undefined) return [];
  return [probe === undefined ? spec : { package: spec, unless: probe }];
}

function checkEntry(check: Check): string | object {
  const { name, run: line, prepare, reports, coverage, paths, isLinter } = check;
  const run = prepare === undefined ? line : `${prepare} && ${line}`;
  const more = {
    ...(reports.length > 0 && { report: [...reports] }),
    ...(coverage && { coverage: [...coverage] }),
    ...(paths && { paths: [...paths] }),
    ...(isLinter && { linter: true }),
  };
  return name === run && Object.keys(more).length === 0 ? run : { name, run, ...more };
}

function describeSources(
  key: unknown,
  { sources = [], workflows, install }: EnvironmentPlan,
  { secrets }: RulesFile,
): string[] {
  const steps = sources.filter(({ stage }) => stage === key);
  const files = [...new Set(steps.map(({ file }) => file))];
  const getsSecrets = key === 'install' && workflows && install?.isGuessed && secrets.length > 0;
  return [
    ...(files.length > 1
      ? steps.map(({ file, text }) => `From ${file}: ${text}`)
      : files.map((file) => `From ${file}`)),
    ...(getsSecrets ? [`Once it is in this file, this command gets the secrets ${secrets.join(', ')}.`] : []),
  ];
}

function comment(lines: readonly string[]): string | null {
  const short = lines
    .map((line) => line.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim())
    .map((line) => ` ${truncateAfter(line, COMMENT_CHARACTERS_MAX)}`);
  return short.join('\n') || null;
}
