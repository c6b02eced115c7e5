/** Tables that grow during a soak. All other tables must stay flat, also each new one. */
export const RECORD_TABLES: ReadonlySet<string> = new Set([
  // What was ordered, who did it, and the result. WHOOSH never deletes these rows.
  'tasks',
  'issue_texts',
  'gestures',
  'task_attempts',
  'task_rounds',
  'task_results',
  'task_feedback',
  'task_remarks',
  'pull_outcomes',
  'teams',
  'team_roles',
  'team_assignments',
  'composition_decisions',
  'agents',
  'deployments',
  'deployment_owners',
  'working_times',
  // These rows are deleted after 1 to 90 days, and no setting shortens the time.
  'monitor_processed',
  'repository_sync_logs',
  'issue_comments',
  'bar_reports',
]);
