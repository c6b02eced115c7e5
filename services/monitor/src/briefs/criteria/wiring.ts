import { type Service } from '../../shared/service.ts';
import { type PartNeeds, type Parts } from '../parts.ts';

export function wireCriteria(_service: Service, _needs: PartNeeds): Pick<Parts, 'testCriteria'> {
  return { testCriteria: async () => ({ needs: [], criteria: [], testedCommit: null, isTesting: false }) };
}
