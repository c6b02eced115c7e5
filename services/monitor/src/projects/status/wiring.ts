import { briefs, project } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { type PartNeeds, type Parts } from '../parts.ts';
import { type DueBrief } from '../store.ts';
import { getBrief, listBriefs } from './calls.ts';
import { show, showStuck } from './show.ts';
import { countByStage } from './store.ts';

interface Status extends Pick<Parts, 'show'> {
  readonly showStuck: (due: DueBrief, reason: string, isOwnText: boolean) => Promise<void>;
}

const COUNT_INTERVAL_MS = 60_000;

export function wireStatus(service: Service, needs: PartNeeds): Status {
  const { bus, db, metrics, every } = service;
  const deps = { ...service, ...needs };
  bus.serve(briefs.getBrief, getBrief(db));
  bus.serve(briefs.listBriefs, listBriefs(db));
  every('briefs by stage', COUNT_INTERVAL_MS, async () => {
    const counts = await countByStage(db);
    for (const stage of project.BriefStage.options) metrics.briefs.set({ stage }, counts.get(stage) ?? 0);
  });
  return {
    show: (context, facts) => show(deps, context, facts),
    showStuck: (...stuck) => showStuck(deps, ...stuck),
  };
}
