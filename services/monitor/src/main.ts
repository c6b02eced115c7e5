import { runService } from '@whoosh/lifecycle';
import { connectService } from '@whoosh/outbox';
import { MonitorEnv, monitorProblems, monitorSettings } from './config.ts';
import { startMonitor } from './monitor.ts';

await runService({
  service: 'monitor',
  env: MonitorEnv,
  check: monitorProblems,
  async start(context) {
    const { env, resources, version } = context;
    const connected = await connectService('monitor', context);
    const { bus } = connected;
    const monitor = resources.use(
      await startMonitor({ ...connected, settings: monitorSettings(env, context.isFixed) }),
    );
    bus.serveDiscovery({
      version,
      description: 'Reads Gitea and keeps tasks in step with issues',
      health: () => monitor.health(),
    });
    await bus.flush();
  },
});
