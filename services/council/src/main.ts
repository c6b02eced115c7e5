import { listenToBeats } from '@whoosh/backbeat-sdk';
import { signaturePolicy } from '@whoosh/beat-signatures';
import { clusterName } from '@whoosh/lifecycle/config';
import { runService } from '@whoosh/lifecycle';
import { connectService } from '@whoosh/outbox';
import { CouncilEnv, councilProblems, councilSettings } from './config.ts';
import { startCouncil } from './council.ts';
import { readRoles } from './roles.ts';

await runService({
  service: 'council',
  env: CouncilEnv,
  check: councilProblems,
  start: async (context) => {
    const { env, log, resources, version, warnings } = context;
    const roles = readRoles(env.WHOOSH_ROLES_FILES, env.WHOOSH_ROLES, warnings.add);
    const connected = await connectService('council', context);
    const { bus } = connected;

    const listener = env.WHOOSH_BACKBEAT_ENABLED
      ? resources.use(
          await listenToBeats({ bus, clusterId: clusterName(env), log, signatures: signaturePolicy(env) }),
        )
      : undefined;
    const council = resources.use(
      await startCouncil({ ...connected, listener, roles, settings: councilSettings(env) }),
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
