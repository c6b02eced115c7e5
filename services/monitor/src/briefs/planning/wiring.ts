import { type Service } from '../../shared/service.ts';
import { type PartNeeds, type Parts } from '../parts.ts';

export function wirePlanning(_service: Service, _needs: PartNeeds): Pick<Parts, 'plan'> {
  const none = { councilId: null, activity: null, question: null, pullRequest: null, amendment: null };
  return { plan: async () => ({ state: 'council', needs: [], merged: null, ...none }) };
}
