import { connectBus } from '@whoosh/bus';
import { callSecrets, databaseConfig, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { installationId, migrateOnStart, openDatabase } from '@whoosh/db';
import { runService } from '@whoosh/lifecycle';
import { startComposer } from './composer.ts';
import { ComposerEnv, composerProblems, composerSettings } from './config.ts';
import { NEEDED_SEATS_MAX } from './domain/compose.ts';

await runService({
  service: 'composer',
  env: ComposerEnv,
  check: composerProblems,
  start: async ({ env, log, registry, resources, readiness, stopping, instance, version }) => {
    if (env.WHOOSH_COMPOSER_MIN_TEAM_SIZE > NEEDED_SEATS_MAX) {
      log.warn(
        `WHOOSH_COMPOSER_MIN_TEAM_SIZE counts as ${NEEDED_SEATS_MAX}, because no team waits for a coordinator`,
      );
    }
    const database = databaseConfig(env);
    await migrateOnStart(database, { log, signal: stopping, readiness });
    const db = openDatabase(database, { service: 'composer', log, registry, readiness });
    resources.defer(() => db.destroy());

    const auth = natsAuth(env);
    const bus = resources.use(
      await connectBus({
        servers: natsServers(env),
        callSecrets: callSecrets(env),
        pingIntervalMs: env.NATS_PING_INTERVAL,
        service: 'composer',
        instance,
        profile: 'service',
        log,
        registry,
        readiness,
        ...(auth && { auth }),
      }),
    );
    await bus.claimStreams(await installationId(db, stopping));

    const composer = resources.use(
      await startComposer({
        bus,
        db,
        databaseUrl: database.sessionUrl,
        settings: composerSettings(env),
        instance,
        log,
        registry,
      }),
    );
    bus.serveDiscovery({
      version,
      description: 'Classifies tasks, matches skills, composes teams',
      health: () => composer.health(),
    });
    await bus.flush();
  },
});
