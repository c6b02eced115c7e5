/** What `whoosh stack config` does for a stack that runs. `run.ts` has deployed it with an exported key and token. */
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dockerCommand, dockerLines, dockerProgram } from '@whoosh/launcher';
import { repositoryRoot } from '@whoosh/servers/paths';
import { expect, onTestFinished, test } from 'vitest';
import { runLauncher } from '../main-workflow/command-line.ts';
import { Rest } from '../main-workflow/rest.ts';
import { stackConfig } from './deploy-by-hand.ts';
import { EXPORTED_SECRETS, secretsFolder } from './deployed-stack.ts';

const { STACK: stack = '', STACK_PORT: port = '', OPERATOR_FOLDER: operator = '' } = process.env;
const FILE = 'docker-compose.swarm.yml';

async function emptyFolder(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-other-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

test('an exported key arrives as a file, and neither the stack file nor Docker shows it', async () => {
  const docker = await dockerProgram();
  const [gateway = ''] = await dockerLines(docker, ['ps', '-qf', `name=${stack}_gateway`]);
  const key = EXPORTED_SECRETS.WHOOSH_ANTHROPIC_API_KEY;
  const read = 'cat "$WHOOSH_ANTHROPIC_API_KEY_FILE"';
  expect(await dockerCommand(docker, ['exec', gateway, 'sh', '-c', read])).toBe(key);
  expect(await dockerCommand(docker, ['inspect', gateway])).not.toContain(key);
  expect(await readFile(join(operator, FILE), 'utf8')).not.toContain(key);
});

test('in another folder, the stack keeps its secrets, and what is not used is named', async () => {
  const docker = await dockerProgram();
  const directory = await emptyFolder();
  await writeFile(join(directory, 'value'), 'my_jwt_secret');
  await dockerCommand(docker, ['secret', 'create', `${stack}_jwt_secret`, join(directory, 'value')]);
  onTestFinished(async () => void (await dockerCommand(docker, ['secret', 'rm', `${stack}_jwt_secret`])));
  const env = { WHOOSH_SERVER_LISTEN_ADDR: ':9000', BACKBEAT_TEMPO_BPM: '' };
  const printed = await stackConfig({ directory, stack, env });
  expect(printed).toMatch(/refused.*WHOOSH_SERVER_LISTEN_ADDR/);
  expect(printed).toMatch(/loses them: BACKBEAT_TEMPO_BPM/);
  expect(printed).toContain(`The Docker secret ${stack}_jwt_secret is not used`);
  const names = (await readFile(join(directory, FILE), 'utf8')).match(/\S+_[0-9a-f]{10}\b/g) ?? [];
  expect(names.length).toBeGreaterThan(20);
  expect(await dockerLines(docker, ['secret', 'ls', '--format', '{{.Name}}'])).toEqual(
    expect.arrayContaining(names),
  );
});

test('without the folder of its secrets, a stack gets no new ones, and the three commands still find it', async () => {
  const commands = [['subscribe'], ['prometheus']];
  const printed = (...args: string[]) =>
    runLauncher(repositoryRoot, ['--checkout', ...args, '--stack', stack], process.env);
  const before = await Promise.all(commands.map((args) => printed(...args)));
  const [folder, saved] = [await secretsFolder(stack), await emptyFolder()];
  await cp(folder, saved, { recursive: true });
  await rm(folder, { recursive: true });
  try {
    const directory = await emptyFolder();
    await expect(stackConfig({ directory, stack })).rejects.toThrow('does not have its secrets');
    expect(await readdir(directory)).toEqual(['home']);
    expect(await Promise.all(commands.map((args) => printed(...args)))).toEqual(before);
    const rest = new Rest(`http://127.0.0.1:${port}`, (await printed('stack', 'token')).trim());
    expect(await rest.get('/api/v1/repositories')).toHaveProperty('items');
  } finally {
    await cp(saved, folder, { recursive: true });
  }
});
