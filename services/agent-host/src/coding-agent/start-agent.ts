import { type AgentSession } from '@whoosh/deployed-agent';
import { assert } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Env } from '../config.ts';
import { type Transcript } from '../transcript/transcript.ts';
import { AcpAgent } from './acp-agent.ts';
import { checkProvider } from './check-provider.ts';
import { type CodingAgent, type CodingAgentOptions } from './coding-agent.ts';
import { CommandAgent } from './command-agent.ts';
import { modelUrl, prepareAgent } from './environment.ts';
import { LimitedAgent } from './limited-agent.ts';
import { ModelCalls } from './model-calls.ts';

export interface AgentPlace {
  readonly env: Pick<Env, 'WHOOSH_AGENT_PROFILE' | 'WHOOSH_ENDPOINT'>;
  readonly session: Pick<AgentSession, 'modelToken'>;
  readonly folder: { readonly home: string; readonly checkout: string };
  /** Marks all processes of this agent: `<task>.<attempt>.<role>`. */
  readonly run: string;
  readonly transcript: Transcript;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** Starts the coding agent of the profile in its folder. */
export async function startAgent(
  { env, session, folder, run, transcript, signal, log }: AgentPlace,
  agent: Pick<CodingAgentOptions, 'onEvent' | 'resume'>,
): Promise<CodingAgent> {
  const { WHOOSH_AGENT_PROFILE: profile, WHOOSH_ENDPOINT: endpoint } = env;
  assert(endpoint, 'checked when the environment was read');
  const { provider, login } = profile;
  const { checkout, home } = folder;
  await using resources = new AsyncDisposableStack();
  let calls: ModelCalls | undefined;
  if (provider !== null && login === 'relay') {
    const relay = { url: modelUrl(endpoint, provider), token: () => session.modelToken, log };
    calls = resources.use(await ModelCalls.start(relay));
    await checkProvider(provider, calls, signal);
  }
  const prepared = await prepareAgent({ profile, home, checkout, run, model: calls });
  const onUpdate: CodingAgentOptions['onUpdate'] = (update) => transcript.read(update);
  const options = { ...prepared, ...agent, onUpdate, profile, checkout, home, log };
  const started = profile.protocol === 'acp' ? await AcpAgent.start(options) : new CommandAgent(options);
  // The agent closes it from now on.
  resources.move();
  return new LimitedAgent(started, calls);
}
