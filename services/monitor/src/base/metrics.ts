import { Counter, Gauge, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';

/** The monitor's own metrics. */
export class MonitorMetrics {
  readonly issuesTaken: Counter<'source' | 'door'>; // `door` is deprecated.
  readonly skippedIssues: Gauge;
  readonly missedIssues: Counter;
  readonly syncFailures: Counter<'operation'>;
  readonly pollSeconds: Histogram;
  readonly giteaUp: Gauge;
  readonly giteaRequests: Counter<'status'>;
  readonly giteaSeconds: Histogram;
  readonly comments: Counter<'result'>;
  readonly deliveries: Counter<'event'>;
  readonly mergeQueue: Counter<'state'>;
  readonly briefs: Gauge<'stage'>;

  constructor(registry: Registry) {
    const registers = [registry];
    this.issuesTaken = new Counter({
      name: 'whoosh_monitor_issues_taken_total',
      help: 'Issues that changed a task, by source: webhook, poll, initial_scan, sweep or manual.',
      // The deprecated label repeats `source`.
      labelNames: ['source', 'door'],
      registers,
    });
    this.skippedIssues = new Gauge({
      name: 'whoosh_monitor_skipped_issues',
      help: 'Issues that cannot be read or stored at present. sync_error of their repository names them.',
      registers,
    });
    this.missedIssues = new Counter({
      name: 'whoosh_monitor_missed_issues_total',
      help: 'Changes that a sweep found, because neither webhook nor poll had shown them.',
      registers,
    });
    this.syncFailures = new Counter({
      name: 'whoosh_monitor_sync_failures_total',
      help: 'Scans of a repository that failed, by operation.',
      labelNames: ['operation'],
      registers,
    });
    this.pollSeconds = new Histogram({
      name: 'whoosh_monitor_poll_seconds',
      help: 'Time of one poll of all repositories.',
      buckets: [0.01, 0.05, 0.1, 0.5, 1, 3, 10, 30],
      registers,
    });
    this.giteaUp = new Gauge({
      name: 'whoosh_monitor_gitea_up',
      help: '1 when the last poll of Gitea succeeded, 0 when it failed. No number in a replica that does not poll.',
      registers,
    });
    this.giteaRequests = new Counter({
      name: 'whoosh_gitea_requests_total',
      help: 'Requests to Gitea, by status.',
      labelNames: ['status'],
      registers,
    });
    this.giteaSeconds = new Histogram({
      name: 'whoosh_gitea_request_seconds',
      help: 'Response time of Gitea.',
      buckets: [0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 15],
      registers,
    });
    this.comments = new Counter({
      name: 'whoosh_monitor_comments_total',
      help: 'Status comments on issues, by result.',
      labelNames: ['result'],
      registers,
    });
    this.deliveries = new Counter({
      name: 'whoosh_monitor_deliveries_total',
      help: 'Webhook deliveries, by event.',
      labelNames: ['event'],
      registers,
    });
    this.mergeQueue = new Counter({
      name: 'whoosh_monitor_merge_queue_steps_total',
      help: 'Pull requests that reached a state of the merge queue, such as waiting, merged or removed.',
      labelNames: ['state'],
      registers,
    });
    this.briefs = new Gauge({
      name: 'whoosh_monitor_briefs',
      help: 'Design Briefs by stage. Each replica counts all of them, once a minute.',
      labelNames: ['stage'],
      registers,
    });
    for (const state of ['merged', 'removed']) this.mergeQueue.inc({ state }, 0);
    this.giteaUp.set(Number.NaN);
    for (const result of ['posted', 'edited', 'refused']) this.comments.inc({ result }, 0);
  }
}
