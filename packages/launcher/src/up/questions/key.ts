/** Asks how the agent reaches its model, and checks the key. */
import { knownAgent } from '@whoosh/agent-profiles/read';
import { CliError, EXIT } from '@whoosh/cli/error';
import { usage } from '@whoosh/contracts';
import { keyHeaders, MODEL_LISTS, PROVIDER_URLS, providerUrl } from '@whoosh/agent-profiles/providers';
import { fetchThroughProxy } from '@whoosh/lifecycle/http-client';
import { givenValue } from '../../run/given-secrets.ts';
import { type Dialog } from '../dialog.ts';
import { webAddress } from '../domain/addresses.ts';
import { changesAgent, inferProvider, isSet, type Provider, providerVariable } from '../domain/decisions.ts';
import { firstProfile } from './agent.ts';
import { askUntilValid, checkFlag, checkSecret, type Guide, readSecretFile, requireDialog } from './guide.ts';

const ANSWER_MS_MAX = 10_000;
const USUAL_VARIABLES = {
  anthropic: 'ANTHROPIC_API_KEY',
  openai: 'OPENAI_API_KEY',
  google: 'GEMINI_API_KEY',
};

export async function askKey(guide: Guide): Promise<void> {
  const { flags, draft } = guide;
  if (draft.isSettled('agent') && !changesAgent(flags)) return void (await firstProfile(draft.env));
  const { apiKeyFile: file, providerUrl: address, model } = flags;
  const key = file === undefined ? undefined : await checkFlag('--api-key-file', () => readSecretFile(file));
  if (flags.ownLogin === true) draft.set({ WHOOSH_AGENT_LOGIN: 'operator' });
  else if ((key ?? address) !== undefined) draft.set({ WHOOSH_AGENT_LOGIN: '' });
  await chooseProvider(guide, key);
  if (model !== undefined) draft.set({ WHOOSH_AGENT_MODEL: model });
  const profile = await firstProfile(draft.env, true);
  const provider = profile?.login === 'relay' && profile.endpoint === undefined ? profile.provider : null;
  if (provider === null && (key ?? address) !== undefined) {
    const flag = key === undefined ? '--provider-url' : '--api-key-file';
    throw new CliError(EXIT.usage, `${flag}: WHOOSH cannot tell which provider this is for. Add --provider.`);
  }
  if (provider !== null) await connectProvider(guide, provider, key);
  draft.settle('agent');
}

async function chooseProvider({ flags, draft, dialog }: Guide, key: string | undefined): Promise<void> {
  if (flags.provider !== undefined) return draft.set({ WHOOSH_AGENT_PROVIDER: flags.provider });
  const { env } = draft;
  const isCommand = Boolean(env['WHOOSH_AGENT_COMMAND']);
  const possible = isCommand
    ? usage.MODEL_PROVIDERS
    : (knownAgent(env['WHOOSH_AGENT'] ?? '')?.providers ?? []);
  if (possible.length < 2 || env['WHOOSH_AGENT_LOGIN'] === 'operator') return;
  const hasAddress = flags.providerUrl !== undefined;
  if (env['WHOOSH_AGENT_PROVIDER']) {
    const ofKey = inferProvider(possible, {}, { key });
    const isOwnServer = hasAddress || possible.some((one) => env[providerVariable(one, 'BASE_URL')]);
    if (ofKey === undefined || ofKey === env['WHOOSH_AGENT_PROVIDER'] || isOwnServer) return;
    throw new CliError(EXIT.usage, `--api-key-file: this looks like a key of ${ofKey}. Add --provider.`);
  }
  // A command can work without a model of WHOOSH.
  const usesNone = isCommand && key === undefined && !hasAddress;
  let provider: string | undefined = usesNone ? undefined : inferProvider(possible, env, { key, hasAddress });
  if (provider === undefined && dialog !== undefined && !(usesNone && flags.agentCommand !== undefined)) {
    const none = usesNone ? [{ value: '', label: 'none: it needs no key from WHOOSH' }] : [];
    const choices = [...possible.map((value) => ({ value, label: value })), ...none];
    provider = await dialog.choose('Whose API does the agent call?', choices);
  } else if (provider === undefined && key !== undefined)
    throw new CliError(
      EXIT.usage,
      `--provider is missing: the key does not show it. Use ${possible.join(', ')}.`,
    );
  if (provider) draft.set({ WHOOSH_AGENT_PROVIDER: provider });
}

async function connectProvider(guide: Guide, provider: Provider, key: string | undefined): Promise<void> {
  const { flags, draft } = guide;
  const [keyName, addressName] = [
    providerVariable(provider, 'API_KEY'),
    providerVariable(provider, 'BASE_URL'),
  ];
  const { providerUrl: typed } = flags;
  if (typed !== undefined)
    draft.set({ [addressName]: await checkFlag('--provider-url', () => webAddress(typed)) });
  if (key !== undefined) {
    const known = await givenValue(draft.env, keyName).catch(() => undefined);
    if (key !== known) await checkFlag('--api-key-file', () => checkKey(guide, provider, key));
    await draft.setSecret(keyName, key);
  } else if (!isSet(draft.env, keyName) && !isSet(draft.env, addressName)) {
    const missing = `--api-key-file is missing: a file with your key of ${provider}. A local server needs --provider-url instead, and your own login --own-login.`;
    await askAccess(guide, requireDialog(guide, missing), provider);
  } else if (!isSet(draft.env, keyName))
    await checkFlag('--api-key-file is missing', () => checkKey(guide, provider, undefined));
}

async function askAccess(guide: Guide, dialog: Dialog, provider: Provider): Promise<void> {
  const { draft } = guide;
  const usual = draft.env[USUAL_VARIABLES[provider]];
  const way = await dialog.choose(`How does the agent reach ${provider}?`, [
    { value: 'key', label: 'with a key that I paste', hint: 'agents never see it' },
    ...(usual === undefined
      ? []
      : [{ value: 'usual', label: `with the key in ${USUAL_VARIABLES[provider]}` }]),
    { value: 'server', label: 'through another server with this API', hint: 'Ollama, a proxy' },
    { value: 'login', label: 'with my login on this machine', hint: 'no budget applies' },
  ]);
  if (way === 'login') return draft.set({ WHOOSH_AGENT_LOGIN: 'operator' });
  if (way === 'server') {
    const ask = (before?: string) => dialog.text('Its address, such as http://localhost:11434/v1', before);
    draft.set({ [providerVariable(provider, 'BASE_URL')]: await askUntilValid(dialog, ask, webAddress) });
    const model = guide.flags.model ?? (await dialog.text("The model, or nothing for the agent's default"));
    draft.set({ WHOOSH_AGENT_MODEL: model });
  }
  const message = way === 'server' ? 'Its key, or nothing' : `Key of ${provider}`;
  const key = await askUntilValid(
    dialog,
    async (before) =>
      way === 'usual' && before === undefined ? (usual ?? '') : await dialog.secret(message),
    (typed) => checkKey(guide, provider, way === 'server' && typed === '' ? undefined : checkSecret(typed)),
  );
  if (key !== undefined) await draft.setSecret(providerVariable(provider, 'API_KEY'), key);
}

/** Lists the models, which is free of charge. Only a rejection is an error, because some servers have no such list. */
async function checkKey(
  { draft, say }: Guide,
  provider: Provider,
  key: string | undefined,
): Promise<string | undefined> {
  const base = draft.env[providerVariable(provider, 'BASE_URL')] ?? PROVIDER_URLS[provider];
  const url = providerUrl(provider, base, MODEL_LISTS[provider]);
  const headers = { 'anthropic-version': '2023-06-01', ...keyHeaders(provider, url, key) };
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  const reply = await fetchThroughProxy(url, { headers, signal, redirect: 'manual' }).catch(() => undefined);
  await reply?.body?.cancel();
  // Google answers 400 to an invalid key.
  if (reply?.status === 401 || (provider === 'google' && reply?.status === 400))
    throw new Error(`${url.origin} ${key === undefined ? 'needs a key' : 'rejects this key'}.`);
  const answer = reply === undefined ? 'does not answer' : `answers ${reply.status}`;
  if (reply?.ok === true)
    say('success', `${url.origin} ${key === undefined ? 'needs no key' : 'accepts the key'}.`);
  else
    say(
      'warn',
      `${url.origin} ${answer}, so the access to it is not checked. \`whoosh doctor\` checks it again.`,
    );
  return key;
}
