import { type Service } from '../../base/service.ts';
import { type Parts } from '../parts.ts';
import { KnownOutcomes } from './known-outcome.ts';
import { testCriteria } from './test-criteria.ts';

export function wireCriteria({ db, clock }: Service): Pick<Parts, 'testCriteria'> {
  const deps = { db, clock, known: new KnownOutcomes(db) };
  return { testCriteria: (context, project, steps) => testCriteria(deps, { context, project, steps }) };
}
