import { type agents, CallError, type RequestOf } from '@whoosh/contracts';
import { type AssignmentStore } from '../assignments/store.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { seatOfAssignment, seatOfDeployment } from './view.ts';

export interface SeatStores {
  readonly deployments: Pick<DeploymentStore, 'find'>;
  readonly assignments: Pick<AssignmentStore, 'find'>;
}

/** The seat that an agent got by its deployment, or by an assignment. */
export function getSeat({ deployments, assignments }: SeatStores) {
  return async ({ id }: RequestOf<typeof agents.getSeat>): Promise<agents.AgentSeat> => {
    const deployment = await deployments.find(id);
    if (deployment !== undefined) return seatOfDeployment(deployment);
    const assignment = await assignments.find(id);
    const seat = assignment && seatOfAssignment(assignment);
    if (seat === undefined) throw new CallError('not_found', `There is no deployment or seat ${id}.`);
    return seat;
  };
}
