import { principalName, signIn as contract } from '@whoosh/contracts';
import { ForgeError } from '@whoosh/forge';
import { openGiteaSignIn } from '@whoosh/forge/gitea';
import { LogThrottle } from '@whoosh/stdx';
import { type Service } from '../../base/service.ts';
import { type MonitorSettings } from '../../config.ts';
import { type GiteaConnection } from '../../repositories/connection/gitea-connection.ts';
import { finishSignIn, resolveSession, startSignIn } from './calls.ts';
import { People } from './people.ts';
import { RightsCache } from './rights-cache.ts';
import { SessionStore } from './session-store.ts';
import { type OpenForge, refusal, SignInSetup } from './setup.ts';

/** Rights that took longer to read would already be too old. */
const READ_MS_MAX = 20_000;
/** While a key is replaced, a replica with the former key can still store tokens. */
const RESEAL_INTERVAL_MS = 10_000;
const FAILURE_LOGGED_EVERY_MS = 10_000;

export function wireSignIn(
  { bus, db, log, clock, stopping, every }: Service,
  { signIn: settings, gitea: { secretKeys: keys } }: Pick<MonitorSettings, 'signIn' | 'gitea'>,
  giteaConnection: GiteaConnection,
): void {
  const openForge = async (): Promise<OpenForge | undefined> => {
    await giteaConnection.reload();
    const { current: connection } = giteaConnection;
    const signal = AbortSignal.any([stopping, AbortSignal.timeout(READ_MS_MAX)]);
    return connection && { connection, signIn: openGiteaSignIn(connection, log, signal) };
  };
  const setup = new SignInSetup({ db, log, clock, keys, settings, openForge });
  const sessions = new SessionStore(db, keys);
  const people = new People({ sessions, log, administrators: settings.administrators, openForge });
  const failures = new LogThrottle(FAILURE_LOGGED_EVERY_MS);
  const explainFailure = (error: unknown): never => {
    if (!(error instanceof ForgeError)) throw error;
    const suppressed = failures.pass('rights', performance.now());
    if (suppressed !== undefined)
      log.warn({ reason: error.message, suppressed }, 'rights of a person unknown');
    throw refusal('no_answer');
  };
  const rights = new RightsCache(
    (...read) => people.read(...read).catch(explainFailure),
    settings.rightsIntervalMs,
  );

  const calls = { db, log, clock, keys, settings, setup, sessions, rights };
  bus.serve(contract.checkSignIn, () => setup.view());
  bus.serve(contract.configureSignIn, async (request, ctx) => {
    const view = await setup.change(request, principalName(ctx));
    log.info({ by: principalName(ctx), address: view.address, client_id: view.client_id }, 'sign-in changed');
    return view;
  });
  bus.serve(contract.startSignIn, startSignIn(calls));
  bus.serve(contract.finishSignIn, finishSignIn(calls));
  bus.serve(contract.resolveSession, resolveSession(calls));
  bus.serve(contract.endSession, async ({ token_sha256: digest }) => {
    await sessions.end(digest);
    return {};
  });
  if (keys.length > 1)
    every('sign-in keys', RESEAL_INTERVAL_MS, async () => {
      await setup.reseal();
      await sessions.reseal();
    });
}
