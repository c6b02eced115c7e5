import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readEnvFile } from '@whoosh/lifecycle/config';
import { expect, onTestFinished, test } from 'vitest';
import { readDevSettings } from '../run/dev-settings.ts';
import { openSecrets } from '../run/secrets.ts';
import { writeSecrets } from '../stack/write-secrets.ts';
import { Draft } from '../up/draft.ts';
import { adoptInstallation } from './adopt-installation.ts';

/** The data folder after a `whoosh up` with these answers. */
async function afterUp(answers: Record<string, string> = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-adopt-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const home = {
    directory,
    settingsFile: join(directory, 'settings.env'),
    isCheckout: false,
    isSample: false,
  };
  await writeFile(home.settingsFile, 'BACKBEAT_TEMPO_BPM=12');
  const generated = await openSecrets(join(directory, 'secrets'));
  const printed: string[] = [];
  const print = (line: string) => void printed.push(line);
  const draft = await Draft.open(home, {}, false, print);
  draft.set({ WHOOSH_GITEA_BASE_URL: 'https://gitea.example.com', WHOOSH_SANDBOX: 'on', ...answers });
  await draft.setSecret('WHOOSH_GITEA_TOKEN', 'token-of-the-bot');
  await draft.save();
  const secrets = join(directory, 'stack');
  const settings = () => readEnvFile(home.settingsFile).values;
  const adopt = () => adoptInstallation({ home, given: settings(), secrets, print });
  return { home, generated, secrets, settings, adopt, printed };
}

test('the stack gets keys and answers, and a second run changes nothing', async () => {
  const { home, generated, secrets, settings, adopt } = await afterUp({
    WHOOSH_AGENT: 'claude',
    WHOOSH_PUBLIC_URL: 'http://whoosh.example.com:9000',
    WHOOSH_SERVER_LISTEN_ADDR: '0.0.0.0:9000',
  });
  await adopt();
  expect(await writeSecrets(settings(), { directory: secrets })).toMatchObject({
    secret_key: generated.secret_key.value,
    jwt_secret: generated.jwt_secret.value,
    gitea_token: 'token-of-the-bot',
  });
  expect(settings()).toMatchObject({
    WHOOSH_AGENT: 'claude',
    AGENT_PACKAGES: expect.stringContaining('claude-agent-acp@'),
    STACK_PORT: '9000',
    BACKBEAT_TEMPO_BPM: '12',
    WHOOSH_GITEA_WEBHOOK_URL: 'http://whoosh.example.com:9000/webhooks/gitea',
  });
  expect(readDevSettings(settings()).external.gitea).toBe('https://gitea.example.com');
  const text = await readFile(home.settingsFile, 'utf8');
  expect(text).not.toMatch(/token-of-the-bot|answer-|WHOOSH_SANDBOX/);
  await adopt();
  expect(await readFile(home.settingsFile, 'utf8')).toBe(text);
});

test('it names what a container lacks', async () => {
  const command = `my-agent '#1' "$HOME" {prompt_file}`;
  const { adopt, printed, settings } = await afterUp({
    WHOOSH_GITEA_BASE_URL: 'http://localhost:3000',
    WHOOSH_AGENT_COMMAND: command,
  });
  await adopt();
  expect(settings()['WHOOSH_AGENT_COMMAND']).toBe(command);
  expect(printed.join('\n')).toMatch(
    /WHOOSH_GITEA_BASE_URL names localhost.*starts my-agent.*opens its port/s,
  );
});

test('the key of an earlier stack is never replaced', async () => {
  const { secrets, settings, adopt } = await afterUp();
  await mkdir(secrets);
  await writeFile(join(secrets, 'secret_key'), 'earlier');
  await expect(adopt()).rejects.toThrow(/another secret_key/);
  expect(await readdir(secrets)).toEqual(['secret_key']);
  expect(settings()).toEqual({ BACKBEAT_TEMPO_BPM: '12' });
});
