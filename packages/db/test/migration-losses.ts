/**
 * What each migration loses, by its version. `table` and `table.column` are dropped with all their values. `rows of table` means that some
 * rows are deleted or changed, because the other version cannot store them. Such rows are listed only when the test data has them.
 */
type Losses = Readonly<Record<number, readonly string[]>>;

/** Upgrades keep everything. Add an entry only for a migration that is meant to remove or change data. */
export const LOST_WHEN_APPLIED: Losses = {};

export const LOST_WHEN_UNDONE: Losses = {
  56: ['gesture_checks', 'gestures', 'issue_texts.is_edited', 'repositories.gestures_since'],
  55: [
    'assignments.queue_position',
    'deployments.queue_position',
    'task_results.replies_due',
    'tasks.queued',
  ],
  54: ['task_attempts.upgraded_at', 'task_feedback.attachments', 'task_feedback.whole_body', 'task_remarks'],
  53: ['task_attempts.pull_request_shown', 'task_attempts.team_state'],
  52: ['environment_runs.head', 'later_heads'],
  51: ['task_attempts.request', 'task_results.description', 'task_results.proof', 'task_results.screenshots'],
  50: ['tasks.branch_prefix'],
  49: ['base_results', 'task_results.recognised'],
  48: ['environment_runs', 'install_archive_parts', 'install_archives'],
  47: ['repositories.secrets_changed_at', 'repository_secrets'],
  46: [
    'model_calls.endpoint',
    'model_calls.endpoint_url',
    'model_calls.has_estimated_tokens',
    'model_calls.has_unknown_price',
  ],
  45: ['provider_waits', 'tasks.provider_wait', 'tasks.provider_wait_ended_at'],
  44: ['tasks.stuck'],
  43: ['inbox_horizons'],
  42: ['repositories.scan_issues_changed'],
  41: ['repositories.missing_since'],
  40: ['task_attempts.pull_request_next_sha256'],
  39: [
    'composer_history.traceparent',
    'council_history.traceparent',
    'monitor_history.traceparent',
    'orchestrator_history.traceparent',
  ],
  38: ['tasks.not_started'],
  37: ['slurp_artifacts', 'slurp_forwards'],
  36: ['gitea_connection'],
  // The rows are cancelled assignments, and those for the seats of teams. `seat_id` keeps its values as `deployment_id`.
  35: [
    'assignments.attempt',
    'assignments.candidates',
    'assignments.round',
    'assignments.team_id',
    'assignments.team_role',
    'working_times.seat_id',
    'rows of assignments',
  ],
  34: ['composer_model_usage'],
  33: ['requested_issues'],
  32: ['agents.accepts_assignments', 'assignments'],
  31: ['tasks.order_entry'],
  30: ['issue_texts', 'repositories.texts_read_at', 'task_attempts.files'],
  29: ['working_times'],
  // The rows are the agents of pools, which belong to no task.
  27: ['deployments.wave', 'scaling_operations', 'scaling_waves', 'rows of deployments'],
  26: ['task_attempts.issue_context'],
  // The attempts of briefs, which have no branch.
  25: ['rows of task_attempts'],
  24: ['council_answers', 'councils.phase_opened_at'],
  23: ['kickoff_steps', 'kickoffs'],
  22: ['model_budgets', 'model_calls'],
  // The rows are the agents of profiles. Teams in review work again.
  21: ['teams.round', 'rows of agents', 'rows of team_assignments', 'rows of teams'],
  // Tasks in review are in progress again.
  20: [
    'issue_comments.pull_request',
    'task_attempts',
    'task_feedback',
    'task_results',
    'tasks.base_branch',
    'rows of tasks',
  ],
  18: ['installation'],
  17: ['teams.requested_by'],
  16: ['agents.generation', 'agents.has_worked'],
  15: ['order_checks'],
  14: ['issue_comments.retry_at'],
  13: [
    'repositories.problems',
    'repositories.scan_issues_read',
    'repositories.scan_issues_total',
    'repositories.scan_requested_at',
    'repositories.scan_started_at',
  ],
  12: [
    'composer_inbox',
    'composer_inbox_entities',
    'council_inbox',
    'council_inbox_entities',
    'monitor_inbox',
    'monitor_inbox_entities',
    'orchestrator_inbox',
    'orchestrator_inbox_entities',
  ],
  11: ['issue_comments'],
  10: ['bar_reports'],
  9: ['deployment_owners', 'deployments'],
  8: [
    'composer_history',
    'composer_outbox',
    'composer_processed',
    'council_history',
    'council_outbox',
    'council_processed',
    'monitor_history',
    'monitor_outbox',
    'monitor_processed',
    'orchestrator_history',
    'orchestrator_outbox',
    'orchestrator_processed',
  ],
  7: ['teams.deployment_status'],
  5: [
    'council_agents',
    'council_artifacts',
    'council_rounds',
    'council_votes',
    'councils',
    'tasks.council_id',
  ],
  4: ['composition_decisions', 'tasks.assigned_team_id', 'tasks.repository', 'tasks.repository_id'],
  3: ['repositories', 'repository_sync_logs'],
  // There are no tasks before this version, so there can be no teams.
  2: ['tasks', 'rows of team_roles', 'rows of teams'],
};
