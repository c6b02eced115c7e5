import { basename, join } from 'node:path';
import { INSTALL_INPUTS } from '@whoosh/ecosystems';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import picomatch from 'picomatch';
import { staysInside } from '../../isolation/files.ts';
import { runProgram } from '../programs.ts';
import { type TooledCheckout } from '../tooled-checkout.ts';

/** Changes with the layout of an entry. */
const FORMAT = 1;
export const SUBMODULE_MODE = '160000';

interface KeySources {
  readonly plan: EnvironmentPlan;
  readonly repositoryKey: string;
  readonly tooled: TooledCheckout;
}

/** The key of an install on the files of a commit. */
export async function keyOfCommit(sources: KeySources, commit: string): Promise<string> {
  const listed = await gitList(sources.tooled, ['ls-tree', '-r', '-z', commit]);
  const entries = listed.map((line) => line.replace(/ (?:blob|commit) /, ' '));
  return await keyOf(sources, entries, []);
}

/** The key of an install on the tracked files as they are now. Without changes, it is the key of their commit. */
export async function keyOfCheckout(sources: KeySources): Promise<string> {
  const { tooled } = sources;
  const [listed, modified] = await Promise.all([
    gitList(tooled, ['ls-files', '--stage', '-z']),
    listModifiedKeyFiles(sources),
  ]);
  const changes = await Array.fromAsync(modified, async (path) => {
    const content = await tooled.isolation.files.read(join(tooled.checkout, path)).catch(() => undefined);
    return `${path} ${sha256Hex(content?.toString('latin1') ?? '')}`;
  });
  const entries = listed.map((line) => line.replace(/ 0\t/, '\t'));
  return await keyOf(sources, entries, changes);
}

export async function listModifiedKeyFiles(sources: Omit<KeySources, 'repositoryKey'>): Promise<string[]> {
  return (await gitList(sources.tooled, ['ls-files', '--modified', '-z'])).filter(keyMatcher(sources.plan));
}

/** Whether the files of the key differ from those of a commit only in parts that the install does not use. */
export async function installsLike({ plan, tooled }: KeySources, commit: string): Promise<boolean> {
  const diff = ['diff', '--raw', '--no-renames', '--ignore-submodules=dirty', '-z', commit, '--'];
  const isKey = keyMatcher(plan);
  const changed = [...(await git(tooled, diff)).matchAll(/:(\d+) (\d+) [^\0]+\0([^\0]+)\0/g)].flatMap(
    ([, from, to, path = '']) => (isKey(path) || [from, to].includes(SUBMODULE_MODE) ? [path] : []),
  );
  const input = INSTALL_INPUTS.find(({ name }) => changed.every((path) => basename(path) === name));
  if (input === undefined) return false;
  const usedPart = (text: string) => input.usedPart(text, plan.install?.run ?? '');
  // An unchanged manifest can run the scripts of a changed one.
  const all = await gitList(tooled, ['ls-files', '-z', `:(glob)**/${input.name}`]);
  for (const path of new Set([...changed.filter(staysInside), ...all])) {
    const used = usedPart(String(await tooled.isolation.files.read(join(tooled.checkout, path))));
    if (used === undefined) return false;
    if (!changed.includes(path)) continue;
    if (used !== usedPart(await git(tooled, ['cat-file', 'blob', `${commit}:${path}`]))) return false;
  }
  return true;
}

/** Runs the operator's git in the checkout. */
export async function git(tooled: TooledCheckout, args: readonly string[]): Promise<string> {
  const { folder: cwd, environment, isolation, signal } = tooled.commands;
  const env = { ...environment, PATH: process.env['PATH'] };
  return await runProgram('git', args, { sandbox: isolation.sandboxOf(cwd), cwd, env, signal });
}

export async function gitList(tooled: TooledCheckout, args: readonly string[]): Promise<string[]> {
  return (await git(tooled, args)).split('\0').filter((line) => line !== '' && staysInside(pathOf(line)));
}

/** @param listed lines of the form `<mode> <object>\t<path>` */
async function keyOf(sources: KeySources, listed: string[], changes: string[]): Promise<string> {
  const { plan, repositoryKey, tooled } = sources;
  const isKey = keyMatcher(plan);
  // The files of a submodule are not listed, so each submodule counts.
  const keyFiles = listed.filter((line) => line.startsWith(SUBMODULE_MODE) || isKey(pathOf(line)));
  // An install can pass without a submodule that the caller may not read.
  const missing: string[] = [];
  for (const line of keyFiles.filter((each) => each.startsWith(SUBMODULE_MODE)))
    if (!(await tooled.isolation.files.exists(join(tooled.checkout, pathOf(line), '.git'))))
      missing.push(line);
  const { install, env, path, secrets, image } = plan;
  const machine = [process.platform, process.arch, image ?? '', tooled.toolchain];
  const settings = { run: install?.run ?? '', tools: toolSpecs(plan), env, path, secrets };
  const files = [keyFiles.toSorted(), missing.toSorted(), changes];
  return sha256Hex(canonicalJson([FORMAT, repositoryKey, machine, settings, ...files]));
}

export function pathOf(line: string): string {
  return line.slice(line.indexOf('\t') + 1);
}

export function toolSpecs({ tools }: EnvironmentPlan): string {
  return tools
    .map(({ spec }) => spec)
    .toSorted()
    .join('\n');
}

export function keyMatcher({ install }: EnvironmentPlan): (path: string) => boolean {
  const patterns = (install?.key ?? []).map((pattern) => pattern.replaceAll(/^\.?\/|\/$/g, '') || '**');
  const matches = picomatch(
    patterns.flatMap((pattern) => [pattern, `${pattern}/**`]),
    { dot: true },
  );
  // A name such as `app/[id]/package.json` is also taken literally.
  return (path) => patterns.includes(path) || matches(path);
}
