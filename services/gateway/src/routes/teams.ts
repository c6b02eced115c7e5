import { type RequestOf, teams } from '@whoosh/contracts';
import { redactDecision } from '../domain/redact.ts';
import { callRoute, type Route } from './route.ts';

const team = { params: { teamID: 'id' }, tag: 'teams' };

function refuseOtherEnds({ status }: RequestOf<typeof teams.setTeamStatus>): string | undefined {
  if (status === 'cancelled') return undefined;
  return `Only an administrator may set the status \`${status}\`. To stop the team, set \`cancelled\`.`;
}

export const TEAM_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/teams',
      who: 'any',
      tag: 'teams',
      operation: 'listTeams',
      limited: 'filtered',
      message: 'Teams',
    },
    teams.listTeams,
  ),
  callRoute(
    {
      method: 'post',
      path: '/api/v1/teams',
      who: 'admin',
      tag: 'teams',
      operation: 'createTeam',
      progressAt: '/api/v1/teams',
      status: 201,
      message: 'Team composed',
    },
    teams.createTeam,
  ),
  callRoute(
    {
      method: 'post',
      path: '/api/v1/teams/analyze',
      who: 'any',
      tag: 'teams',
      operation: 'analyzeTask',
      limited: 'refused',
      message: 'Task analysed',
    },
    teams.analyzeTask,
  ),
  callRoute(
    {
      ...team,
      method: 'get',
      path: '/api/v1/teams/{teamID}',
      who: 'any',
      operation: 'getTeam',
      limited: { read: 'team' },
      message: 'Team',
    },
    teams.getTeam,
  ),
  callRoute(
    {
      ...team,
      method: 'post',
      path: '/api/v1/teams/{teamID}/claims',
      who: 'agent',
      operation: 'claimTeamSeat',
      message: 'Seat claimed',
      lenient: true,
    },
    teams.claimSeat,
  ),
  callRoute(
    {
      ...team,
      method: 'put',
      path: '/api/v1/teams/{teamID}/status',
      who: 'admin',
      operation: 'setTeamStatus',
      limited: { write: 'team', refuse: refuseOtherEnds },
      progressAt: '/api/v1/teams/{teamID}',
      message: 'Team ended',
    },
    teams.setTeamStatus,
  ),
  callRoute(
    {
      ...team,
      method: 'get',
      path: '/api/v1/teams/{teamID}/decision',
      who: 'any',
      operation: 'getDecision',
      limited: { read: 'team' },
      redact: redactDecision,
      message: 'Reasons for the composition of the team',
    },
    teams.getDecision,
  ),
];
