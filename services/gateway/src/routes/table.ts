import { AGENT_ROUTES, DEPLOYMENT_ROUTES } from './agents.ts';
import { ASSIGNMENT_ROUTES } from './assignments.ts';
import { BACKBEAT_ROUTES } from './backbeat.ts';
import { BRIEF_ROUTES } from './briefs.ts';
import { COUNCIL_ROUTES } from './councils.ts';
import { DEAD_LETTER_ROUTES } from './dead-letters.ts';
import { GITEA_ROUTES } from './gitea.ts';
import { HISTORY_ROUTES } from './history.ts';
import { INSIGHT_ROUTES } from './insights.ts';
import { PROVIDER_ROUTES } from './providers.ts';
import { PROJECT_ROUTES, REPOSITORY_ROUTES } from './repositories.ts';
import { RUN_ROUTES } from './runs.ts';
import { SCALING_ROUTES } from './scaling.ts';
import { SECRET_ROUTES } from './secrets.ts';
import { SESSION_ROUTES } from './session.ts';
import { SIGN_IN_ROUTES } from './sign-in.ts';
import { SLURP_ROUTES } from './slurp.ts';
import { SPAN_ROUTES } from './spans.ts';
import { TASK_ROUTES } from './tasks.ts';
import { TEAM_ROUTES } from './teams.ts';
import { TRANSCRIPT_ROUTES } from './transcripts.ts';
import { ORGANISATION_ROUTES } from './organisations.ts';
import { SETTING_ROUTES } from './settings.ts';
import { UPKEEP_ROUTES } from './upkeep.ts';
import { USAGE_ROUTES } from './usage.ts';
import { type Route } from './route.ts';

/** The tag is the heading of the route in the OpenAPI document. */
export type TaggedRoute = Route & { readonly tag: string };

const tagged = (tag: string, routes: readonly Route[]): TaggedRoute[] =>
  routes.map((route) => ({ ...route, tag }));

/** All routes of the REST API. The router and the OpenAPI document are created from this list. */
export const ROUTES: readonly TaggedRoute[] = [
  ...tagged('access', SESSION_ROUTES),
  ...tagged('access', SIGN_IN_ROUTES),
  ...tagged('repositories', GITEA_ROUTES),
  ...tagged('repositories', REPOSITORY_ROUTES),
  ...tagged('repositories', ORGANISATION_ROUTES),
  ...tagged('repositories', RUN_ROUTES),
  ...tagged('repositories', SECRET_ROUTES),
  ...tagged('repositories', UPKEEP_ROUTES),
  ...tagged('projects', PROJECT_ROUTES),
  ...tagged('tasks', TASK_ROUTES),
  ...tagged('briefs', BRIEF_ROUTES),
  ...tagged('councils', COUNCIL_ROUTES),
  ...tagged('documents', SLURP_ROUTES),
  ...tagged('teams', TEAM_ROUTES),
  ...tagged('agents', AGENT_ROUTES),
  ...tagged('agents', TRANSCRIPT_ROUTES),
  ...tagged('agents', SPAN_ROUTES),
  ...tagged('deployments', DEPLOYMENT_ROUTES),
  ...tagged('scaling', SCALING_ROUTES),
  ...tagged('assignments', ASSIGNMENT_ROUTES),
  ...tagged('usage', USAGE_ROUTES),
  ...tagged('usage', INSIGHT_ROUTES),
  ...tagged('usage', PROVIDER_ROUTES),
  ...tagged('usage', SETTING_ROUTES),
  ...tagged('history', HISTORY_ROUTES),
  ...tagged('dead letters', DEAD_LETTER_ROUTES),
  ...tagged('backbeat', BACKBEAT_ROUTES),
];
