import { runService } from '@whoosh/lifecycle';
import { EgressMetrics, EgressProxy, proxySettings } from '@whoosh/lifecycle/egress';
import { Env } from './config.ts';

await runService({
  service: 'egress',
  env: Env,
  async start({ env, log, registry, resources }) {
    const metrics = new EgressMetrics(registry);
    const proxy = resources.use(new EgressProxy({ ...proxySettings(env), metrics, log }));
    const port = await proxy.listen(env.WHOOSH_EGRESS_PORT, env.WHOOSH_EGRESS_HOST);
    log.info({ port, mode: env.WHOOSH_AGENT_EGRESS }, 'proxy for agents is listening');
  },
});
