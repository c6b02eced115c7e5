/** Asks for the Gitea server, its token and the first repository. */
import { Secret } from '@whoosh/lifecycle/config';
import { type Forge, isForgeError, type Repository } from '@whoosh/forge';
import { giteaAddress, networkProblem, openGitea, openGiteaSignIn } from '@whoosh/forge/gitea';
import { openLog } from '@whoosh/lifecycle/telemetry';
import { lastDataDirectory, readGiteaServer } from '../../run/data-directory.ts';
import { givenValue } from '../../run/given-secrets.ts';
import { repositoryName, webAddress } from '../domain/addresses.ts';
import { askUntilValid, checkFlag, checkSecret, type Guide, readSecretFile, requireDialog } from './guide.ts';

const ADDRESS = 'WHOOSH_GITEA_BASE_URL';
const TOKEN = 'WHOOSH_GITEA_TOKEN';
const SCOPES =
  'write:issue, write:repository, read:organization and write:user (only the sign-in needs more than read:user)';
const ANSWER_MS_MAX = 15_000;
const OFFERED_MAX = 500;
/** No repository has these names. */
const [OTHER, LATER] = ['other', 'later'];

/** A remembered value is not checked again: WHOOSH must also start while Gitea is down. */
export async function askGitea(guide: Guide): Promise<void> {
  const { flags, draft } = guide;
  const address = await chooseAddress(guide);
  const known = await checkFlag(`${TOKEN}_FILE`, () =>
    flags.giteaTokenFile === undefined
      ? givenValue(draft.env, TOKEN)
      : givenValue(draft.env, TOKEN).catch(() => ''),
  );
  const { giteaTokenFile: file } = flags;
  const help = `Create it at ${address}/user/settings/applications, with the scopes ${SCOPES}.`;
  if (file !== undefined) {
    await checkFlag('--gitea-token-file', async () => {
      const token = readSecretFile(file);
      if (token !== known) await checkToken(guide, address, token, help);
      await draft.setSecret(TOKEN, token);
    });
  } else if (known === undefined) {
    const dialog = requireDialog(guide, `--gitea-token-file is missing: a file with a token. ${help}`);
    dialog.say('info', `WHOOSH needs a token, at best of a user of its own.\n${help}`);
    const check = (token: string) => checkToken(guide, address, checkSecret(token), '');
    await draft.setSecret(TOKEN, await askUntilValid(dialog, () => dialog.secret('Token of Gitea'), check));
  } else if (!draft.isSettled('repository') && !draft.answers.settings[`${TOKEN}_FILE`])
    await checkFlag(TOKEN, () => checkToken(guide, address, checkSecret(known), help));
}

async function chooseAddress(guide: Guide): Promise<string> {
  const { flags, draft, home } = guide;
  const known = draft.env[ADDRESS];
  const { gitea: typed } = flags;
  if (typed === undefined && known !== undefined) return giteaAddress(known);
  const data = await lastDataDirectory(home.directory);
  const last = (await readGiteaServer(data))?.match(/^https?:.*/)?.[0];
  let address: string;
  if (typed === undefined) {
    const dialog = requireDialog(guide, '--gitea is missing: the address of your Gitea.');
    const ask = (before = last) =>
      dialog.text('Address of your Gitea, such as https://gitea.example.com', before);
    address = await askUntilValid(dialog, ask, findGitea);
  } else
    address = await checkFlag('--gitea', () =>
      giteaAddress(webAddress(typed)) === known ? known : findGitea(typed),
    );
  if (last !== undefined && last !== address) {
    guide.say(
      'warn',
      `Each Gitea server has its own data, so you will not see the tasks of ${last}. If this server has only moved, write its new address into ${data}/gitea.server, and start WHOOSH again.`,
    );
  }
  if (known !== undefined && known !== address) {
    draft.answers.repositories = [];
    draft.answers.settled = draft.answers.settled.filter((question) => question !== 'repository');
  }
  draft.set({ [ADDRESS]: address });
  if (guide.dialog !== undefined && typed === undefined) await draft.save();
  return address;
}

/** Sends no token, so that a mistyped address gets none. */
async function findGitea(typed: string): Promise<string> {
  const address = giteaAddress(webAddress(typed));
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  const reply = await fetch(`${address}/api/v1/version`, { signal, redirect: 'manual' }).catch(
    (cause: unknown) => {
      const reason = networkProblem(cause, address).reason.replace(`Set ${ADDRESS} to`, 'Use');
      throw new Error(`Gitea does not answer: ${reason}`);
    },
  );
  const body = (await reply.json().catch(() => null)) as { version?: unknown; message?: unknown } | null;
  // A server that requires a sign-in also hides its version.
  if (typeof (reply.status === 401 || reply.status === 403 ? body?.message : body?.version) === 'string')
    return address;
  const moved = reply.headers.get('location')?.match(/^(https?:.*)\/api\/v1\/version$/)?.[1];
  if (moved !== undefined) throw new Error(`${address} redirects to ${moved}. Use that address.`);
  throw new Error(
    `${address} has no API of Gitea (status ${reply.status}). Use the address of its start page.`,
  );
}

const openSilentLog = () => openLog({ service: 'whoosh', level: 'silent', pretty: false });

/** Throws for a login that nobody has, because anybody could register it. `whoosh doctor` reports those that cannot be checked now. */
export async function checkAdministrators({ draft, home }: Guide, logins: readonly string[]): Promise<void> {
  const [baseUrl, token] = [draft.env[ADDRESS], await givenValue(draft.env, TOKEN)];
  if (!baseUrl || !token) return;
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  const signIn = openGiteaSignIn({ baseUrl, token: new Secret(token) }, openSilentLog(), signal);
  const unknown = await signIn.findUnknownLogins(logins).catch(() => []);
  if (unknown.length > 0) {
    throw new Error(
      `Gitea shows no user ${unknown.join(', ')}. For a hidden user, set WHOOSH_SIGN_IN_ADMINS in ${home.settingsFile}.`,
    );
  }
}

function connect(baseUrl: string, token: string): Forge {
  const log = openSilentLog();
  const connection = { current: { baseUrl, token: new Secret(token) } };
  return openGitea({ connection, retriesMax: 0, retryDelayMs: 0, debugUrls: false, log });
}

async function checkToken({ say }: Guide, address: string, token: string, help: string): Promise<string> {
  const { login, checks } = await connect(address, token)
    .checkToken()
    .catch((cause: unknown) => {
      const isRejected = isForgeError(cause, 'unauthenticated');
      throw new Error(
        isRejected
          ? `Gitea rejects this token. ${help || 'Copy all of it, or create a new one.'}`
          : (cause as Error).message,
      );
    });
  const problems = checks.flatMap(({ isOptional, problem }) =>
    isOptional ? [] : (problem?.replace(' Create a token with it in Gitea.', '') ?? []),
  );
  if (problems.length > 0) throw new Error([...new Set(problems), help].join('\n').trim());
  for (const { problem } of checks) if (problem !== null) say('warn', problem);
  say('success', `WHOOSH works in ${address} as ${login}.`);
  return token;
}

export async function askRepository(guide: Guide): Promise<void> {
  const { flags, draft, dialog } = guide;
  const address = draft.env[ADDRESS];
  const forge = address ? connect(address, (await givenValue(draft.env, TOKEN)) ?? '') : undefined;
  const check = async (typed: string) => await checkRepository(forge, repositoryName(typed));
  const names: string[] = [];
  for (const typed of flags.repository ?? []) names.push(await checkFlag('--repository', () => check(typed)));
  if (names.length === 0 && !draft.isSettled('repository') && dialog !== undefined && forge !== undefined) {
    const usable = (await forge.listRepositories(OFFERED_MAX)).filter(
      (each) => obstacleOf(each) === undefined,
    );
    if (usable.length === 0)
      dialog.say('warn', "The token's user may write to no repository. Add it as a collaborator.");
    const chosen = await dialog.choose('First repository', [
      ...usable.map(({ fullName }) => ({ value: fullName, label: fullName })),
      { value: OTHER, label: 'another one' },
      { value: LATER, label: 'none yet' },
    ]);
    const ask = (before?: string) => dialog.text('Repository as owner/name, or nothing to skip', before);
    if (chosen === OTHER) names.push(await askUntilValid(dialog, ask, (typed) => typed && check(typed)));
    else if (chosen !== LATER) names.push(chosen);
  }
  draft.answers.repositories = [...new Set([...draft.answers.repositories, ...names.filter(Boolean)])];
  draft.settle('repository');
}

/** Returns the name as Gitea spells it. Without `forge`, the connection is in the database, and the monitor checks the name. */
async function checkRepository(forge: Forge | undefined, name: string): Promise<string> {
  const repository = await forge?.getRepository(name).catch((cause: unknown) => {
    const isMissing = isForgeError(cause, 'not_found');
    throw new Error(
      isMissing ? `${name} does not exist, or the token's user cannot see it.` : (cause as Error).message,
    );
  });
  const obstacle = repository && obstacleOf(repository);
  if (obstacle !== undefined) throw new Error(`WHOOSH cannot work in ${name}, because ${obstacle}.`);
  return repository?.fullName ?? name;
}

function obstacleOf({ canPush, isArchived, isMirror, hasIssues }: Repository): string | undefined {
  if (isArchived || isMirror) return `it is ${isArchived ? 'archived' : 'a mirror'}`;
  if (!canPush) return "the token's user may not write to it";
  return hasIssues ? undefined : 'its issues are turned off';
}
