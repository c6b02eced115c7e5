import { connectBus } from '@whoosh/bus';
import { callSecrets, databaseConfig, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { installationId, migrateOnStart, openDatabase } from '@whoosh/db';
import { runService } from '@whoosh/lifecycle';
import { MonitorEnv, monitorProblems, monitorSettings } from './config.ts';
import { startMonitor } from './monitor.ts';

await runService({
  service: 'monitor',
  env: MonitorEnv,
  check: monitorProblems,
  async start({ env, log, registry, resources, readiness, stopping, instance, version }) {
    const database = databaseConfig(env);
    await migrateOnStart(database, { log, signal: stopping, readiness });
    const db = openDatabase(database, { service: 'monitor', log, registry, readiness });
    resources.defer(() => db.destroy());
    const bus = resources.use(
      await connectBus({
        servers: natsServers(env),
        callSecrets: callSecrets(env),
        pingIntervalMs: env.NATS_PING_INTERVAL,
        service: 'monitor',
        instance,
        profile: 'service',
        log,
        registry,
        readiness,
        auth: natsAuth(env),
      }),
    );
    const installation = await installationId(db, stopping);
    await bus.claimStreams(installation);
    const settings = monitorSettings(env);
    const monitor = resources.use(
      await startMonitor({
        bus,
        db,
        databaseUrl: database.sessionUrl,
        settings,
        installation,
        instance,
        log,
        registry,
      }),
    );
    bus.serveDiscovery({
      version,
      description: 'Reads Gitea and keeps tasks in step with issues',
      health: () => monitor.health(),
    });
    await bus.flush();
  },
});
