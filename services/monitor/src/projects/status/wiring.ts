import { briefs, project } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { getBrief, listBriefs } from './calls.ts';
import { countByStage } from './store.ts';

const COUNT_INTERVAL_MS = 60_000;

export function wireStatus({ bus, db, metrics, every }: Service): void {
  bus.serve(briefs.getBrief, getBrief(db));
  bus.serve(briefs.listBriefs, listBriefs(db));
  every('briefs by stage', COUNT_INTERVAL_MS, async () => {
    const counts = await countByStage(db);
    for (const stage of project.BriefStage.options) metrics.briefs.set({ stage }, counts.get(stage) ?? 0);
  });
}
