/** The libraries of `make pack`, unpacked into a project outside the repository. Programs for this and for earlier releases run there. */
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { backbeat, STREAMS } from '@whoosh/contracts';
import { repositoryRoot } from '@whoosh/servers/paths';
import { packLibraries } from '@whoosh/devkit/pack';
import { startNats, until } from '@whoosh/testkit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const run = promisify(execFile);
const tool = (name: string): string => join(repositoryRoot, 'node_modules', '.bin', name);
const packed = join(repositoryRoot, '.whoosh', 'test-pack');

const PROGRAM = `
import { Hlc } from 'hlc-ts';
import { type Ready, RaftNode } from 'raft-ts';
import { FileStorage } from 'raft-ts/node';
import { type Beat, connect, listenToBeats } from '@whoosh/backbeat-sdk';
import { windowIdOf } from '@whoosh/beat-rules';
import { CallError } from '@whoosh/contracts';
import { newPrivateKey } from '@whoosh/beat-signatures';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';

const told: (beat: Beat) => string = ({ index }) => String(index);
const ready: Ready | undefined = undefined;
const entryPoints = [Hlc, RaftNode, FileStorage, connect, listenToBeats, windowIdOf, newPrivateKey, TestPulse, told];
console.log(entryPoints.map((entryPoint) => typeof entryPoint).join(' '), ready);
const error = await connect({ clusterId: 'c', agentId: 'a', natsUrl: '' }).catch((cause: unknown) => cause);
console.log(error instanceof CallError, new Error() instanceof CallError);
`;

const resources = new AsyncDisposableStack();
let directory = '';
let project = '';
let tarballs: string[] = [];
const contents: string[][] = [];

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'whoosh-packed-'));
  resources.defer(() => rm(directory, { recursive: true, force: true }));
  await rm(packed, { recursive: true, force: true });
  resources.defer(() => rm(packed, { recursive: true, force: true }));
  tarballs = await packLibraries(packed);
  project = join(directory, 'project');
  const modules = join(project, 'node_modules');
  for (const tarball of tarballs) {
    const name = basename(tarball)
      .replace(/-\d+\.\d+\.\d+\.tgz$/, '')
      .replace(/^whoosh-/, '@whoosh/');
    await mkdir(join(modules, name), { recursive: true });
    await run('tar', ['-xzf', tarball, '-C', join(modules, name), '--strip-components=1']);
    contents.push((await readdir(join(modules, name))).filter((file) => file !== 'node_modules'));
  }
  // An installation would fetch the packages that are not ours.
  for (const name of ['@nats-io', '@types', 'ajv', 'markdown-it', 'zod', 'undici-types']) {
    await symlink(join(repositoryRoot, 'node_modules', name), join(modules, name));
  }
  await writeFile(join(project, 'package.json'), '{ "type": "module" }');
  await writeFile(join(project, 'program.ts'), PROGRAM);
  await cp(join(import.meta.dirname, 'fixtures'), project, { recursive: true });
}, 240_000);
afterAll(() => resources.disposeAsync());

async function typeCheck(files: readonly string[], cwd = project): Promise<void> {
  const options = ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'esnext', '--types', 'node'];
  await run(tool('tsc'), [...options, '--allowImportingTsExtensions', ...files], { cwd });
}

test('each of the nine tarballs has its licence, README, code and manifest', () => {
  // These two folders have further READMEs.
  expect(contents.map((names) => names.filter((name) => name !== 'src' && name !== 'test'))).toEqual(
    Array.from({ length: 9 }, () => ['LICENSE', 'README.md', 'dist', 'package.json']),
  );
});

test('the packed libraries type-check and run outside the repository', async () => {
  await typeCheck(['program.ts']);
  const { stdout } = await run(tool('node'), ['program.ts'], { cwd: project });
  expect(stdout.trim()).toBe(`${'function '.repeat(9)}undefined\ntrue false`);
});

/** Installs one tarball with npm into an empty project, and returns its folder. */
async function installAlone(name: string, ...more: string[]): Promise<string> {
  const folder = join(directory, name);
  await mkdir(folder);
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
  const tarball = tarballs.find((path) => basename(path).startsWith(name)) ?? name;
  await run('npm', ['install', '--prefer-offline', '--no-audit', tarball, ...more], { cwd: folder });
  return folder;
}

test('the client command installs alone', async () => {
  const command = join(await installAlone('whoosh-cli'), 'node_modules', '.bin', 'whoosh');
  const help = await run(tool('node'), [command, '--help']);
  expect(help.stdout).toContain('Usage: whoosh [options] [command]');
  const version = await run(tool('node'), [command, '--version']);
  expect(version.stdout).toMatch(/^\d+\.\d+\.\d+\+[\da-f]{8,}(?:\.modified)?\n$/);
});

test('the SDK installs alone, with types and all entry points', async () => {
  const folder = await installAlone('whoosh-backbeat-sdk', '@types/node@26.6.12');
  await cp(join(repositoryRoot, 'packages', 'backbeat-sdk', 'examples'), folder, { recursive: true });
  const manifest = await readFile(join(folder, 'node_modules/@whoosh/backbeat-sdk/package.json'), 'utf8');
  const entryPoints = Object.keys((JSON.parse(manifest) as { exports: object }).exports);
  const imports = entryPoints.map((entryPoint) => `import '${join('@whoosh/backbeat-sdk', entryPoint)}';`);
  await writeFile(join(folder, 'all.ts'), imports.join('\n'));
  await typeCheck(['all.ts', 'agent.ts', 'reports.ts', 'watch.ts'], folder);
  await run(tool('node'), ['all.ts'], { cwd: folder });
  const { stdout } = await run(tool('node'), ['new-key.ts', 'k', 'agent:7', 'key.pem'], { cwd: folder });
  expect(stdout).toContain('agent:7');
});

describe('the programs for release 36ee9ab4', () => {
  const report = {
    type: 'backbeat.barreport.v1',
    window_id: '4'.repeat(32),
    from_beat: 4,
    to_beat: 7,
    agents_reporting: 2,
    on_time_reviews: 0,
    help_promises_fulfilled: 0,
    secret_rotations_ok: true,
    tempo_drift_ms: 0,
    issues: [],
  };
  let natsUrl = '';

  function start(name: string, ...args: string[]): ReturnType<typeof run> {
    const running = run(tool('node'), [join('36ee9ab4', name), ...args], { cwd: project });
    resources.defer(() => void running.child.kill('SIGKILL'));
    return running;
  }

  beforeAll(async () => {
    natsUrl = resources.use(await startNats()).url;
    const connection = await connect({ servers: natsUrl });
    resources.defer(() => connection.close());
    const { streams } = await jetstreamManager(connection);
    for (const { name, subjects } of [
      STREAMS.BACKBEAT_BEATS,
      STREAMS.BACKBEAT_CLAIMS,
      STREAMS.BACKBEAT_REPORTS,
    ]) {
      await streams.add({ name, subjects: [...subjects], allow_atomic: true, allow_direct: true });
    }
    const subject = backbeat.storedReports.subject.at({ cluster: 'c', window: report.window_id });
    await jetstream(connection).publish(subject, JSON.stringify(report));
    resources.use(new TestPulse({ connection, clusterId: 'c', tempoBpm: 120 })).start();
  });

  test('type-check', async () => {
    const names = await readdir(join(project, '36ee9ab4'));
    expect(names).toHaveLength(5);
    await typeCheck(names.map((name) => join('36ee9ab4', name)));
  });

  test('create a key and finish a task with it', async () => {
    expect((await start('new-key.ts', 'agent:7', 'agent:7', 'key.pem')).stdout).toContain('agent:7');
    const { stdout } = await start('agent.ts', '--nats', natsUrl, '--cluster', 'c', '--key-file', 'key.pem');
    expect(stdout).toBe('agent:7 has done example:1\n');
  });

  test.each([
    ['watch.ts', '120 BPM'],
    ['reports.ts', 'beats 4 … 7'],
  ])('%s prints "%s" and ends with Ctrl-C', async (name, text) => {
    const running = start(name, '--nats', natsUrl, '--cluster', 'c');
    let output = '';
    running.child.stdout?.on('data', (chunk: string) => (output += chunk));
    const interrupted = until(() => output.includes(text), { timeoutMs: 60_000, describe: () => output });
    await Promise.all([running, interrupted.then(() => running.child.kill('SIGINT'))]);
  });

  test('use classes, members and options by their former names', async () => {
    const { stdout } = await start('renamed-parts.ts', natsUrl, 'c');
    expect(JSON.parse(String(stdout))).toEqual({
      instances: [true, true],
      unheard: 0,
      fence: ['pass', 'seen'],
      line: 'continues',
      metronome: true,
      classes: ['function', 'function', 'function'],
      event: 'whoosh.team.joined.v1',
    });
  });
});
