/** `whoosh service`: lets systemd start WHOOSH with the machine, as this user. */
import { existsSync } from 'node:fs';
import { mkdir, realpath, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { readIfExists, writePrivateFile } from '@whoosh/servers/files';
import { printOnStdout as print } from '@whoosh/servers/messages';
import { findHome, isAtWork } from '../home/home.ts';
import { shellSettings, systemdUnit, UNIT_MARK, unitVariables } from '../up/domain/systemd-unit.ts';
import { answersFile } from '../up/draft.ts';

const WITHOUT_SYSTEMD =
  'Run `whoosh up --detach` after each start of the machine, or let its own service manager run `whoosh up --no-input`.';

function unitFolder(): string {
  return join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'systemd', 'user');
}

/** Throws for a unit that a person has written. */
async function ownUnit(): Promise<{ readonly file: string; readonly text: string | undefined }> {
  const file = join(unitFolder(), 'whoosh.service');
  const text = await readIfExists(file);
  if (text?.startsWith(UNIT_MARK) === false)
    throw new Error(`WHOOSH has not written ${file}, so it stays. Move it away first.`);
  return { file, text };
}

export async function install(): Promise<void> {
  if (process.platform !== 'linux')
    throw new Error(`This command needs Linux with systemd. ${WITHOUT_SYSTEMD}`);
  const home = await findHome({});
  if (!existsSync(answersFile(home)))
    throw new Error('A service cannot ask questions. Run `whoosh up` once first.');
  const { file, text: before } = await ownUnit();
  const command = [process.execPath, await realpath(process.argv[1] ?? ''), 'up', '--no-input'];
  const text = systemdUnit(command, home.directory, process.env);
  await mkdir(dirname(file), { recursive: true });
  const isReplaced = before !== undefined && before !== text;
  if (isReplaced) await writePrivateFile(`${file}.old`, before);
  await writePrivateFile(file, text);
  print(`Wrote ${file}${isReplaced ? '. The former one is beside it, with the ending .old' : ''}.`);
  const names = Object.entries(unitVariables(process.env)).map(([name, value]) =>
    value === process.env[name] ? name : `${name} (without its password)`,
  );
  print(
    `It has these variables of your shell: ${names.join(', ')}. When they change, run this command again.`,
  );
  if (!existsSync('/run/systemd/system'))
    print(`  ! systemd does not run on this machine now. ${WITHOUT_SYSTEMD}`);
  const missing = shellSettings(process.env).join(', ');
  if (missing !== '')
    print(
      `  ! The service does not have these settings of your shell: ${missing}. Move them to ${home.settingsFile}.`,
    );
  const steps = [
    ...(before === undefined && (await isAtWork(home)) ? ['whoosh down'] : []),
    'systemctl --user daemon-reload',
    'systemctl --user enable --now whoosh',
    'loginctl enable-linger    # starts it with the machine, without a login',
  ];
  print(`Start it with:\n${steps.map((step) => `  ${step}`).join('\n')}`);
  print('After a change of settings.env or an update, run `systemctl --user restart whoosh`.');
}

export async function uninstall(): Promise<void> {
  const { file, text } = await ownUnit();
  if (text === undefined) return print(`There is no ${file}.`);
  await rm(join(unitFolder(), 'default.target.wants', 'whoosh.service'), { force: true });
  await rm(file);
  print(`Deleted ${file}. A WHOOSH that runs goes on until \`whoosh down\`, and its data stays.`);
}
