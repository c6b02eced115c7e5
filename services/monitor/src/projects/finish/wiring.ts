import { type Service } from '../../base/service.ts';
import { ConflictReader } from '../../pull-requests/ci/conflict-reader.ts';
import { findTarget } from '../branch/find-target.ts';
import { describeLabel, followLabel } from '../branch/label.ts';
import { type PartNeeds, type Parts } from '../parts.ts';
import { finishBrief } from './finish-brief.ts';

export function wireFinish(
  service: Service,
  needs: PartNeeds,
): Pick<Parts, 'followLabel' | 'describeLabel' | 'findTarget' | 'finish'> {
  const deps = { ...service, ...needs, conflicts: new ConflictReader({ ...service, ...needs }) };
  return {
    followLabel: (context) => followLabel(deps, context),
    describeLabel: (context) => describeLabel(service.db, context),
    findTarget: (context, merged) => findTarget(deps, context, merged),
    finish: (context, built, planning) => finishBrief(deps, context, built, planning),
  };
}
