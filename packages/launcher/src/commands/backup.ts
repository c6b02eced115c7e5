/** Saves the data of a running or stopped WHOOSH in a new folder. */
import { join, resolve } from 'node:path';
import { commandLine, printOnStdout as print } from '@whoosh/servers/messages';
import { inCheckout } from '@whoosh/servers/paths';
import { createBackup } from '../backup/create-backup.ts';
import { describeData } from '../backup/describe-data.ts';
import { openInstallation } from '../backup/open-installation.ts';
import { usesCompose } from '../compose/uses-compose.ts';
import { findHome, type HomeOptions, loadSettings } from '../home/home.ts';
import { lastDataDirectory, readGiteaServer } from '../run/data-directory.ts';
import { readDevSettings } from '../run/dev-settings.ts';
import { sourceVersion } from '../stack/source-version.ts';
import { answersFile } from '../up/draft.ts';

interface Options extends HomeOptions {
  readonly args: readonly string[];
  readonly to?: string;
  readonly stack?: string;
  readonly compose?: boolean;
}

export async function backup(options: Options): Promise<void> {
  const home = await findHome(options);
  const env = { ...loadSettings(home), ...(options.stack && { STACK: options.stack }) } as NodeJS.ProcessEnv;
  const isCompose = await usesCompose(home, env, options.compose);
  const isOwnDatabase = !isCompose && !env['STACK'] && !readDevSettings(env).external.database;
  if (isOwnDatabase && (await readGiteaServer(await lastDataDirectory(home.directory))) === undefined) {
    const other = home.isCheckout || home.isSample ? '' : ' --sample saves the sample, and --stack a stack.';
    throw new Error(
      `There is no data in ${home.directory}, because ${commandLine('up')} has not run.${other}`,
    );
  }
  const time = new Date().toISOString().slice(0, 19).replaceAll(':', '-');
  const chosen = options.args[0] ?? options.to ?? (home.isCheckout ? env['TO'] : undefined);
  const backups = home.isCheckout ? inCheckout('backups') : join(home.directory, 'backups');
  const path = chosen ? resolve(chosen) : join(backups, time);
  await using installation = await openInstallation({ env, mustBeStopped: false, print }, isCompose);
  const version = installation.version ?? (await sourceVersion(env));
  const { files } = await createBackup(installation, { path, version, print });
  const bytes = Object.values(files).reduce((sum, file) => sum + file.bytes, 0);
  const content = await describeData(installation.postgres);
  print(`${path} has the backup (${(bytes / 1e6).toFixed(1)} MB, ${content}). Copy it to another machine.`);
  const secrets = installation.secrets ?? join(home.directory, 'secrets');
  const answers = home.isCheckout || installation.secrets ? '' : `, ${answersFile(home)}`;
  print(
    `It does not contain the secrets. Keep ${secrets}${answers} and ${home.settingsFile} in another safe place.`,
  );
}
