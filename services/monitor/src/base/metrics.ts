import { MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';

/** The monitor's own metrics. */
export class MonitorMetrics extends MetricGroup {
  readonly issuesTaken = this.counter(
    'whoosh_monitor_issues_taken_total',
    'Issues that changed a task, by source: webhook, poll, initial_scan, sweep or manual.',
    // The deprecated label repeats `source`.
    ['source', 'door'],
  );
  readonly skippedIssues = this.gauge(
    'whoosh_monitor_skipped_issues',
    'Issues that cannot be read or stored at present. sync_error of their repository names them.',
  );
  readonly missedIssues = this.counter(
    'whoosh_monitor_missed_issues_total',
    'Changes that a sweep found, because neither webhook nor poll had shown them.',
  );
  readonly syncFailures = this.counter(
    'whoosh_monitor_sync_failures_total',
    'Scans of a repository that failed, by operation.',
    ['operation'],
  );
  readonly pollSeconds = this.histogram(
    'whoosh_monitor_poll_seconds',
    'Time of one poll of all repositories.',
    [0.01, 0.05, 0.1, 0.5, 1, 3, 10, 30],
  );
  readonly giteaUp = this.gauge(
    'whoosh_monitor_gitea_up',
    '1 when the last poll of Gitea succeeded, 0 when it failed. No number in a replica that does not poll.',
  );
  readonly giteaRequests = this.counter('whoosh_gitea_requests_total', 'Requests to Gitea, by status.', [
    'status',
  ]);
  readonly giteaSeconds = this.histogram(
    'whoosh_gitea_request_seconds',
    'Response time of Gitea.',
    [0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 15],
  );
  readonly comments = this.counter('whoosh_monitor_comments_total', 'Status comments on issues, by result.', [
    'result',
  ]);
  readonly deliveries = this.counter('whoosh_monitor_deliveries_total', 'Webhook deliveries, by event.', [
    'event',
  ]);
  readonly mergeQueue = this.counter(
    'whoosh_monitor_merge_queue_steps_total',
    'Pull requests that reached a state of the merge queue, such as waiting, merged or removed.',
    ['state'],
  );
  readonly briefs = this.gauge(
    'whoosh_monitor_briefs',
    'Design Briefs by stage. Each replica counts all of them, once a minute.',
    ['stage'],
  );
  readonly tasks = this.gauge(
    'whoosh_monitor_tasks',
    'Unfinished tasks by state: waiting, working, needs_you, in_review or failed. Each replica counts all of them, once a minute.',
    ['state'],
  );

  constructor(registry: Registry) {
    super(registry);
    for (const state of ['merged', 'removed']) this.mergeQueue.inc({ state }, 0);
    this.giteaUp.set(Number.NaN);
    for (const result of ['posted', 'edited', 'refused']) this.comments.inc({ result }, 0);
  }
}
