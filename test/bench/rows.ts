import { restRequests } from './api/rest-row.ts';
import { taskToTeam, webhookToCouncil } from './intake/council-row.ts';
import { initialScan } from './intake/first-scan-row.ts';
import { type Row } from './row.ts';

/** In the order of the page. */
export const ROWS: readonly Row[] = [
  // Tasks

  // Webhooks and intake
  webhookToCouncil,
  taskToTeam,
  initialScan,

  // REST API and page
  restRequests,

  // A large installation

  // Start and idle
];
