/** `make backup`: saves the data of a running or stopped WHOOSH in a new folder. */
import { resolve } from 'node:path';
import { messageOf } from '../run/print-error.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { repositoryRoot } from '../paths.ts';
import { sourceVersion } from '../stack/source-version.ts';
import { createBackup } from './create-backup.ts';
import { describeData } from './describe-data.ts';
import { openInstallation } from './open-installation.ts';

const print = (line: string) => console.log(line);
const env = loadEnvironment();
try {
  const time = new Date().toISOString().slice(0, 19).replaceAll(':', '-');
  const path = env['TO'] ? resolve(env['TO']) : resolve(repositoryRoot, 'backups', time);
  await using installation = await openInstallation({ env, mustBeStopped: false, print });
  const version = installation.version ?? (await sourceVersion(env));
  const { files } = await createBackup(installation, { path, version, print });
  const bytes = Object.values(files).reduce((sum, file) => sum + file.bytes, 0);
  const content = await describeData(installation.postgres);
  print(`${path} has the backup (${(bytes / 1e6).toFixed(1)} MB, ${content}). Copy it to another machine.`);
  print('It does not contain the secrets. docs/OPERATIONS.md names the files that you also need.');
} catch (cause) {
  console.error(messageOf(cause));
  process.exitCode = 1;
}
