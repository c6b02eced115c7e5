import { listenToBeats } from '@whoosh/backbeat-sdk';
import { signaturePolicy } from '@whoosh/beat-signatures';
import { connectBus } from '@whoosh/bus';
import { callSecrets, clusterName, databaseConfig, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { installationId, migrateOnStart, openDatabase } from '@whoosh/db';
import { runService } from '@whoosh/lifecycle';
import { CouncilEnv, councilProblems, councilSettings } from './config.ts';
import { startCouncil } from './council.ts';
import { readRoles } from './roles.ts';

await runService({
  service: 'council',
  env: CouncilEnv,
  check: councilProblems,
  start: async ({ env, log, registry, resources, readiness, stopping, instance, version, warnings }) => {
    const roles = readRoles(env.WHOOSH_ROLES_FILES, env.WHOOSH_ROLES, warnings.add);
    const database = databaseConfig(env);
    await migrateOnStart(database, { log, signal: stopping, readiness });
    const db = openDatabase(database, { service: 'council', log, registry, readiness });
    resources.defer(() => db.destroy());

    const auth = natsAuth(env);
    const bus = resources.use(
      await connectBus({
        servers: natsServers(env),
        callSecrets: callSecrets(env),
        pingIntervalMs: env.NATS_PING_INTERVAL,
        service: 'council',
        instance,
        profile: 'service',
        log,
        registry,
        readiness,
        ...(auth && { auth }),
      }),
    );
    await bus.claimStreams(await installationId(db, stopping));

    const listener = env.WHOOSH_BACKBEAT_ENABLED
      ? resources.use(
          await listenToBeats({ bus, clusterId: clusterName(env), log, signatures: signaturePolicy(env) }),
        )
      : undefined;
    const council = resources.use(
      await startCouncil({
        bus,
        db,
        databaseUrl: database.sessionUrl,
        listener,
        roles,
        settings: councilSettings(env),
        instance,
        log,
        registry,
      }),
    );
    bus.serveDiscovery({
      warnings: warnings.all,
      version,
      description: 'Forms and runs project kickoff councils',
      health: () => council.health(),
    });
    await bus.flush();
  },
});
