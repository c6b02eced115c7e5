import { type HandlerOf } from '@whoosh/bus';
import { type councils } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import { agentOfRole } from '../roles.ts';
import * as councilStore from '../store/councils.ts';
import { councilView } from '../store/view.ts';

export function getCouncil({ db, roles }: Parts): HandlerOf<typeof councils.getCouncil> {
  return async ({ id }) => {
    const council = await councilStore.read(db, id);
    const ofSeats = council.seats.map(({ role }) => [role, agentOfRole(roles.get(role))] as const);
    return { ...councilView(council), roles: Object.fromEntries(ofSeats) };
  };
}
