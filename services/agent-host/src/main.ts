import { runService } from '@whoosh/lifecycle';
import { withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { startAgentHost } from './agent-host.ts';
import { problems, StartEnv } from './config.ts';

await runService({
  service: 'agent-host',
  env: StartEnv,
  check: problems,
  start: (ctx) => withRemoteTrace(ctx.env.TRACEPARENT, () => startAgentHost(ctx)),
});
