import { type Service } from '../../shared/service.ts';
import { type PartNeeds, type Parts } from '../parts.ts';
import { type DueBrief } from '../store.ts';

interface Status extends Pick<Parts, 'show'> {
  readonly showStuck: (due: DueBrief, reason: string) => Promise<void>;
}

export function wireStatus(_service: Service, _needs: PartNeeds): Status {
  return { show: async () => true, showStuck: async () => undefined };
}
