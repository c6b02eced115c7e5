/**
 * The top floor: the calls and events of other services that need several floors. It offers nothing to the rest of the monitor, except the
 * insights, which listen to it.
 */
import { history, proof } from '@whoosh/contracts';
import { listHistory } from '@whoosh/outbox/entities';
import { type Service } from '../base/service.ts';
import { type MonitorSettings } from '../config.ts';
import { type Intake } from '../intake/index.ts';
import { type Repositories } from '../repositories/index.ts';
import { findEntities } from './find-entities.ts';
import { attachScreenshot } from './screenshots/attach-screenshot.ts';
import { wireSignIn } from './sign-in/wiring.ts';
import { wireSubmodules } from './submodules/wiring.ts';
import { serveTasks, type TaskCallNeeds } from './tasks/wiring.ts';

export { wireInsights } from './insights/wiring.ts';

interface Needs extends TaskCallNeeds, Pick<Repositories, 'connection'>, Pick<Intake, 'isRequested'> {
  readonly settings: Pick<MonitorSettings, 'signIn' | 'gitea' | 'commenting'>;
  readonly installation: string;
}

export async function wireApi(service: Service, needs: Needs): Promise<void> {
  const { bus, db } = service;
  const { settings, forge, installation } = needs;
  wireSignIn(service, settings, needs.connection);
  wireSubmodules(service, needs);
  bus.serve(
    proof.attachScreenshot,
    attachScreenshot({ db, forge, installation, mayComment: settings.commenting }),
  );
  bus.serve(
    history.listMonitorHistory,
    listHistory({ db, service: 'monitor', findEntities: findEntities(db) }),
  );
  await serveTasks(service, needs);
}
