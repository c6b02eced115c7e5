import { CliError, EXIT } from '@whoosh/cli/error';
import { lastDataDirectory, OF_PAGE, readGiteaServer } from '../../run/data-directory.ts';
import { changesAgent, hasAgent, missingFlags } from '../domain/decisions.ts';
import { askAccess } from './access.ts';
import { askAgent } from './agent.ts';
import { askGitea, askRepository } from './gitea.ts';
import { type Guide } from './guide.ts';
import { askKey } from './key.ts';
import { askSandbox } from './sandbox.ts';

/** Completes the settings. What a user has typed is saved after each question, so that an interrupted start continues there. */
export async function askAll(guide: Guide): Promise<void> {
  const { home, flags, draft, dialog } = guide;
  if (flags.upkeep !== undefined) draft.set({ WHOOSH_UPKEEP: flags.upkeep ? 'on' : 'off' });
  if (home.isSample) return await askForSample(guide);
  // `make run-dev` can have stored the connection to Gitea in the database.
  const isConnected =
    (flags.gitea ?? flags.giteaTokenFile ?? draft.env['WHOOSH_GITEA_BASE_URL']) === undefined &&
    (await readGiteaServer(await lastDataDirectory(home.directory))) === OF_PAGE;
  const missing = missingFlags(flags, draft.env).filter(
    (flag) => !isConnected || !flag.startsWith('--gitea'),
  );
  if (missing.length > 0 && dialog === undefined) {
    throw new CliError(
      EXIT.usage,
      `Without a terminal, WHOOSH cannot ask. These flags are missing:\n  ${missing.join('\n  ')}\n\`whoosh up --sample\` needs none of them.`,
    );
  }
  if (missing.length > 0) guide.say('info', `Set up WHOOSH. Its data is in ${home.directory}`);
  const mayAsk = missing.length > 0 || flags.repository === undefined;
  const isFirst = !draft.isSettled('access');
  for (const ask of [...(isConnected ? [] : [askGitea]), askAgent, askKey, askRepository]) {
    await ask(guide);
    if (dialog !== undefined && isFirst) await draft.save();
  }
  await askSandbox(guide, isFirst && mayAsk && dialog !== undefined);
  await askAccess(guide, mayAsk);
}

async function askForSample(guide: Guide): Promise<void> {
  const { flags, draft } = guide;
  if ((flags.gitea ?? flags.giteaTokenFile ?? flags.repository) !== undefined)
    throw new CliError(
      EXIT.usage,
      '--sample has its own Gitea, so it takes no --gitea, --gitea-token-file or --repository.',
    );
  if (changesAgent(flags) || hasAgent(draft.env)) {
    await askAgent(guide);
    await askKey(guide);
  }
  await askSandbox(guide, !draft.isSettled('access'));
  await askAccess(guide, false);
}
