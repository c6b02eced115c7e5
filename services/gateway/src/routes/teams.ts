import { type RequestOf, teams } from '@whoosh/contracts';
import { redactDecision } from '../domain/redact.ts';
import { callRoute, type Route } from './route.ts';

const team = { params: { teamID: 'id' } };

function refuseOtherEnds({ status }: RequestOf<typeof teams.setTeamStatus>): string | undefined {
  if (status === 'cancelled') return undefined;
  return `Only an administrator may set the status \`${status}\`. To stop the team, set \`cancelled\`.`;
}

export const TEAM_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/teams', teams.listTeams, {
    who: 'any',
    operation: 'listTeams',
    limited: 'filtered',
    message: 'Teams',
  }),
  callRoute('post', '/api/v1/teams', teams.createTeam, {
    who: 'admin',
    operation: 'createTeam',
    progressAt: '/api/v1/teams',
    status: 201,
    message: 'Team composed',
  }),
  callRoute('post', '/api/v1/teams/analyze', teams.analyzeTask, {
    who: 'any',
    operation: 'analyzeTask',
    limited: 'refused',
    message: 'Task analysed',
  }),
  callRoute('get', '/api/v1/teams/{teamID}', teams.getTeam, {
    ...team,
    who: 'any',
    operation: 'getTeam',
    limited: { read: 'team' },
    message: 'Team',
  }),
  callRoute('post', '/api/v1/teams/{teamID}/claims', teams.claimSeat, {
    ...team,
    who: 'agent',
    operation: 'claimTeamSeat',
    message: 'Seat claimed',
    lenient: true,
  }),
  callRoute('put', '/api/v1/teams/{teamID}/status', teams.setTeamStatus, {
    ...team,
    who: 'admin',
    operation: 'setTeamStatus',
    limited: { write: 'team', refuse: refuseOtherEnds },
    progressAt: '/api/v1/teams/{teamID}',
    message: 'Team ended',
  }),
  callRoute('get', '/api/v1/teams/{teamID}/decision', teams.getDecision, {
    ...team,
    who: 'any',
    operation: 'getDecision',
    limited: { read: 'team' },
    redact: redactDecision,
    message: 'Reasons for the composition of the team',
  }),
];
