import { type Service } from '../../shared/service.ts';
import { type PartNeeds, type Parts } from '../parts.ts';

export function wireSteps(_service: Service, _needs: PartNeeds): Pick<Parts, 'runSteps'> {
  return { runSteps: async () => ({ needs: [], steps: [], milestoneUrl: null, isMoving: false }) };
}
