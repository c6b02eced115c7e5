import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { writePrivateFile } from '@whoosh/servers/files';
import { type PrintLine, withProgress } from '@whoosh/servers/messages';
import { dockerCommand, dockerLines } from './docker-command.ts';
import { readStackFile, type StackFile, withServices } from './stack-file.ts';
import { type StackOptions } from './stack-options.ts';
import { type InspectedService, type InspectedTask, type StackState, stackState } from './stack-state.ts';
import { updateGroups } from './update-order.ts';

const POLL_MS = 2_000;
/** An update begins a moment after Docker has accepted it. */
const READY_IN_A_ROW = 2;

export interface DeployOptions extends StackOptions {
  readonly docker: string;
  readonly print: PrintLine;
}

/** Deploys the stack, or updates it in the order of {@link updateGroups}. Waits until all of its services run. */
export async function deployStack(options: DeployOptions): Promise<void> {
  const { docker, name, files } = options;
  const isUpdate = (await dockerLines(docker, ['stack', 'services', '-q', name])).length > 0;
  const stacks = await Promise.all(files.map(readStackFile));
  const services = [...new Set(stacks.flatMap((stack) => Object.keys(stack.services)))];
  for (const group of isUpdate ? updateGroups(services) : []) {
    await deployCopies(
      options,
      stacks.map((stack) => withServices(stack, group)),
    );
    await untilReady(options, group);
  }
  await deployCopies(options, stacks, '--prune');
  await untilReady(options);
  await removeOldFiles(docker, name);
}

/** Docker gets copies of the stack files, because the secrets of an installed package are not beside them. */
async function deployCopies(
  options: DeployOptions,
  stacks: readonly StackFile[],
  ...flags: readonly string[]
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-update-'));
  try {
    const files = stacks.map((_, at) => join(directory, `${at}.json`));
    for (const [at, file] of files.entries()) await writePrivateFile(file, JSON.stringify(stacks[at]));
    await deployFiles({ ...options, files }, ...flags);
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function deployFiles(
  { docker, name, files, variables, stepTimeoutMs }: DeployOptions,
  ...flags: readonly string[]
): Promise<void> {
  const hasRegistry = Boolean(variables['REGISTRY']);
  const args = [
    'stack',
    'deploy',
    ...flags,
    '--resolve-image',
    hasRegistry ? 'always' : 'never',
    ...(hasRegistry ? ['--with-registry-auth'] : []),
    ...files.flatMap((file) => ['-c', file]),
    name,
  ];
  await dockerCommand(docker, args, { env: { ...process.env, ...variables }, timeoutMs: stepTimeoutMs });
}

/** @param services without the name of the stack. Default: all */
async function untilReady(
  { docker, name, stepTimeoutMs, print }: DeployOptions,
  services?: readonly string[],
): Promise<void> {
  const deadline = performance.now() + stepTimeoutMs;
  let waiting: readonly string[] = [];
  const ready = async () => {
    let inARow = 0;
    while (inARow < READY_IN_A_ROW) {
      const state = await readStack(docker, name, services);
      if (state.failed.length > 0) throw new Error(`Waiting does not help: ${state.failed.join('; ')}`);
      ({ waiting } = state);
      inARow = waiting.length === 0 ? inARow + 1 : 0;
      if (performance.now() > deadline) {
        throw new Error(
          `After ${stepTimeoutMs / 1_000} s, these services do not run. STACK_STEP_TIMEOUT gives them more time:\n  ${waiting.join('\n  ')}`,
        );
      }
      await wait(POLL_MS);
    }
  };
  await withProgress(`waiting for ${services?.join(', ') ?? `the services of ${name}`}`, ready, {
    print,
    detail: () => firstNames(waiting),
  });
}

const SHOWN_MAX = 3;

function firstNames(names: readonly string[]): string {
  const more = names.length - SHOWN_MAX;
  return names.slice(0, SHOWN_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

async function readStack(docker: string, name: string, only?: readonly string[]): Promise<StackState> {
  const all = only?.map((service) => `${name}_${service}`);
  const services = all ?? (await dockerLines(docker, ['stack', 'services', '-q', name]));
  const tasks = await dockerLines(docker, ['stack', 'ps', '-q', '--no-trunc', name]);
  try {
    return stackState(
      await inspect<InspectedService>(docker, services, 'service'),
      await inspect<InspectedTask>(docker, tasks, 'task'),
    );
  } catch (cause) {
    // Docker has removed an old task since it listed them.
    if (String(cause).includes('No such task')) return { waiting: ['tasks change'], failed: [] };
    throw cause;
  }
}

async function inspect<Item>(docker: string, ids: readonly string[], type: string): Promise<Item[]> {
  if (ids.length === 0) return [];
  return JSON.parse(await dockerCommand(docker, ['inspect', '--type', type, ...ids])) as Item[];
}

/** Secrets and configurations of earlier versions. Docker refuses to remove those that a container uses. */
async function removeOldFiles(docker: string, name: string): Promise<void> {
  const filter = `label=com.docker.stack.namespace=${name}`;
  for (const type of ['secret', 'config']) {
    const ids = await dockerLines(docker, [type, 'ls', '-q', '--filter', filter]);
    // Docker goes on after a refusal. One call for each would take minutes on a busy machine.
    if (ids.length > 0) await dockerCommand(docker, [type, 'rm', ...ids]).catch(() => undefined);
  }
}
