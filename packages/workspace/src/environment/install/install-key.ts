import { join } from 'node:path';
import { type EnvironmentPlan } from '@whoosh/repository-rules';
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
  return await keyOf(
    sources,
    listed.map((line) => line.replace(/ (?:blob|commit) /, ' ')),
    [],
  );
}

/** The key of an install on the tracked files as they are now. Without changes, it is the key of their commit. */
export async function keyOfCheckout(sources: KeySources): Promise<string> {
  const { tooled, plan } = sources;
  const [listed, modified] = await Promise.all([
    gitList(tooled, ['ls-files', '--stage', '-z']),
    gitList(tooled, ['ls-files', '--modified', '-z']),
  ]);
  const changes: string[] = [];
  for (const path of modified.filter(keyMatcher(plan))) {
    changes.push(
      `${path} ${sha256Hex(
        await tooled.isolation.files.read(join(tooled.checkout, path)).then(
          (bytes) => bytes.toString('latin1'),
          () => '',
        ),
      )}`,
    );
  }
  return await keyOf(
    sources,
    listed.map((line) => line.replace(/ 0\t/, '\t')),
    changes,
  );
}

/** Runs the operator's git in the checkout. */
export async function git(
  { checkout, commands, isolation }: TooledCheckout,
  args: readonly string[],
): Promise<string> {
  const env = { ...commands.environment, PATH: process.env['PATH'] };
  return await runProgram('git', args, {
    sandbox: isolation.sandboxOf(checkout),
    cwd: checkout,
    env,
    signal: commands.signal,
  });
}

export async function gitList(tooled: TooledCheckout, args: readonly string[]): Promise<string[]> {
  return (await git(tooled, args)).split('\0').filter((line) => line !== '' && staysInside(pathOf(line)));
}

/** @param listed lines of the form `<mode> <object>\t<path>` */
async function keyOf(
  { plan, repositoryKey, tooled }: KeySources,
  listed: readonly string[],
  changes: readonly string[],
): Promise<string> {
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
  return sha256Hex(
    canonicalJson([
      FORMAT,
      repositoryKey,
      machine,
      settings,
      keyFiles.toSorted(),
      missing.toSorted(),
      changes,
    ]),
  );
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
