import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { Rest } from '@whoosh/deployed-agent';
import { readEnv } from '@whoosh/lifecycle/config';
import { openLog } from '@whoosh/lifecycle/telemetry';
import { assert } from '@whoosh/stdx';
import { INHERITED_VARIABLES } from '@whoosh/testkit';
import { problems, StartEnv } from '../src/config.ts';
import { runRound } from '../src/run-round.ts';
import { prepareHost, type RoundOptions } from './start-host.ts';
import { AGENT_TOKEN, type TestGateway } from './test-gateway.ts';

const machine = { rounds: 0, restore: new DisposableStack() };

/** A round reads the variables of its process. While any round runs, these are as few as `startHost` gives, with an empty home folder. */
function hideDeveloperVariables(): Disposable {
  const replace = (variables: NodeJS.ProcessEnv) => {
    for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, variables);
  };
  if (machine.rounds++ === 0) {
    machine.restore = new DisposableStack();
    const home = machine.restore.use(mkdtempDisposableSync(join(tmpdir(), 'whoosh-home-')));
    machine.restore.adopt({ ...process.env }, replace);
    replace({ ...INHERITED_VARIABLES, HOME: home.path, TMPDIR: tmpdir() });
  }
  return {
    [Symbol.dispose]() {
      if (--machine.rounds === 0) machine.restore.dispose();
    },
  };
}

/** Runs one round in this process. `env` can only have settings of the host. Dispose stops the round, and throws if it has thrown. */
export async function startRound(gateway: TestGateway, options: RoundOptions = {}) {
  await using resources = new AsyncDisposableStack();
  const prepared = resources.use(await prepareHost(gateway, options));
  const { settings } = prepared;
  for (const name of Object.keys(settings)) assert(name in StartEnv.shape, `${name} needs startHost`);
  const { WHOOSH_AGENT_PROFILE, ...env } = readEnv(StartEnv, settings, { check: problems });
  assert(WHOOSH_AGENT_PROFILE, 'a round has a profile');
  let output = '';
  const destination = new PassThrough().on('data', (chunk) => (output += String(chunk)));
  const stop = new AbortController();
  resources.use(hideDeveloperVariables());
  const ended = runRound({
    env: { ...env, WHOOSH_AGENT_PROFILE },
    session: {
      agentId: settings.CHORUS_AGENT_ID,
      role: settings.CHORUS_AGENT_NAME,
      taskId: settings.CHORUS_TASK_ID,
      rest: new Rest({ endpoint: gateway.url, token: () => AGENT_TOKEN, onResult: () => undefined }),
      token: AGENT_TOKEN,
      modelToken: `model-${AGENT_TOKEN}`,
    },
    report: () => undefined,
    signal: stop.signal,
    log: openLog({ service: 'agent-host', level: 'info', pretty: false, destination }),
  });
  const hasThrown = ended.then(
    () => false,
    () => !stop.signal.aborted,
  );
  resources.defer(async () => {
    stop.abort();
    if (await hasThrown) await ended;
  });
  const owned = resources.move();
  return { ...prepared, log: () => output, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
