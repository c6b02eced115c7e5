import { runService } from '@whoosh/lifecycle';
import { Counter } from '@whoosh/lifecycle/telemetry';
import { Env } from './config.ts';
import { DockerProxy } from './docker-proxy.ts';

await runService({
  service: 'docker-proxy',
  env: Env,
  async start({ env, log, registry, resources }) {
    const requests = new Counter({
      name: 'whoosh_docker_proxy_requests_total',
      help: 'Requests by verdict: forwarded, rejected, failed (the Docker Engine did not answer).',
      labelNames: ['verdict'],
      registers: [registry],
    });
    const engine = env.WHOOSH_DOCKER_PROXY_ENGINE;
    const proxy = resources.use(
      new DockerProxy({
        engine,
        network: env.WHOOSH_DOCKER_NETWORK,
        allowsSocket: env.WHOOSH_DOCKER_MOUNT_SOCKET,
        onRequest: (verdict) => requests.inc({ verdict }),
        log,
      }),
    );
    const port = await proxy.listen(env.WHOOSH_DOCKER_PROXY_PORT, env.WHOOSH_DOCKER_PROXY_HOST);
    log.info({ port, engine }, 'Docker proxy is listening');
  },
});
