import { runService } from '@whoosh/lifecycle';
import { connectService } from '@whoosh/outbox';
import { startComposer } from './composer.ts';
import { ComposerEnv, composerProblems, composerSettings } from './config.ts';
import { NEEDED_SEATS_MAX } from './domain/compose.ts';

await runService({
  service: 'composer',
  env: ComposerEnv,
  check: composerProblems,
  start: async (context) => {
    const { env, log, resources, version } = context;
    if (env.WHOOSH_COMPOSER_MIN_TEAM_SIZE > NEEDED_SEATS_MAX) {
      log.warn(
        `WHOOSH_COMPOSER_MIN_TEAM_SIZE counts as ${NEEDED_SEATS_MAX}, because no team waits for a coordinator`,
      );
    }
    const connected = await connectService('composer', context);
    const { bus } = connected;

    const composer = resources.use(await startComposer({ ...connected, settings: composerSettings(env) }));
    bus.serveDiscovery({
      version,
      description: 'Classifies tasks, matches skills, composes teams',
      health: () => composer.health(),
    });
    await bus.flush();
  },
});
