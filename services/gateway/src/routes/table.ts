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
import { USAGE_ROUTES } from './usage.ts';
import { type Route } from './route.ts';

/** All routes of the REST API. The router and the OpenAPI document are created from this list. */
export const ROUTES: readonly Route[] = [
  ...SESSION_ROUTES,
  ...SIGN_IN_ROUTES,
  ...GITEA_ROUTES,
  ...REPOSITORY_ROUTES,
  ...RUN_ROUTES,
  ...SECRET_ROUTES,
  ...PROJECT_ROUTES,
  ...TASK_ROUTES,
  ...BRIEF_ROUTES,
  ...COUNCIL_ROUTES,
  ...SLURP_ROUTES,
  ...TEAM_ROUTES,
  ...AGENT_ROUTES,
  ...TRANSCRIPT_ROUTES,
  ...SPAN_ROUTES,
  ...DEPLOYMENT_ROUTES,
  ...SCALING_ROUTES,
  ...ASSIGNMENT_ROUTES,
  ...USAGE_ROUTES,
  ...INSIGHT_ROUTES,
  ...PROVIDER_ROUTES,
  ...HISTORY_ROUTES,
  ...DEAD_LETTER_ROUTES,
  ...BACKBEAT_ROUTES,
];
