/** Stores repositories and tasks by SQL, with the rows that the services would have written for them. */
import type pg from 'pg';

export const ISSUE = {
  title: 'Fix the crash when an order has no lines',
  body: 'The order list shows a wrong total when a line was returned.\n'.repeat(5),
};
/** In each repository with an open pull request, the issue has the number 1. */
export const BRANCH = 'whoosh/1-fix-the-crash-when-an-order-has-no-lines';

/** Finished tasks have higher numbers than any issue that Gitea gets. */
const NUMBER_MIN = 10_000;
/** Less than the time after which the services delete history, model calls and comments. */
const HISTORY_DAYS = 89;

export interface GeneratedRepository {
  readonly giteaId: number;
  readonly fullName: string;
  /** The commit of {@link BRANCH}. With it, the repository gets a task whose result waits for its pull request. */
  readonly head?: string | undefined;
}

/** The monitor scans them as new ones. */
export async function storeRepositories(
  pool: pg.Pool,
  repositories: readonly GeneratedRepository[],
): Promise<void> {
  await inTransaction(pool, async (client) => {
    await client.query(
      `create temporary table given on commit drop as
       select ${id('now()', 'name')} as repository_id, "giteaId" as gitea_id, name as repository, head
       from (select *, "fullName" as name from json_to_recordset($1) as given ("giteaId" bigint, "fullName" text, head text)) given`,
      [JSON.stringify(repositories)],
    );
    await client.query(`
      insert into repositories (id, gitea_id, full_name, owner, name, url, default_branch, sync_status, created_at, updated_at)
      select repository_id, gitea_id, repository, split_part(repository, '/', 1), split_part(repository, '/', 2),
        'http://gitea.example.com/' || repository, 'main', 'pending', now(), now() from given`);
    await storeTasks(
      client,
      `select repository_id, gitea_id, repository, 1 as number, date_trunc('ms', now()) as at, 'open' as ending, head
       from given where head is not null`,
    );
  });
}

/** Spreads the tasks over the stored repositories and over the last year. 85 % are merged, 10 % closed, and 5 % have failed. */
export async function storeFinishedTasks(pool: pg.Pool, count: number): Promise<void> {
  await inTransaction(pool, async (client) => {
    await storeTasks(
      client,
      `with places as (select id, gitea_id, full_name, row_number() over (order by id) - 1 as place from repositories)
       select id as repository_id, gitea_id, full_name as repository,
         (select greatest(max(number), ${NUMBER_MIN}) from tasks) + 2 * n as number,
         date_trunc('ms', now() - interval '1 day' - interval '363 days' * (1 - n::float8 / ${count})) as at,
         case when n % 19 < 16 then 'merged' when n % 19 < 18 then 'closed' else 'failed' end as ending,
         left(encode(sha256((id::text || n)::bytea), 'hex'), 40) as head
       from generate_series(1, ${count}) n join places on place = n % (select count(*) from places)`,
    );
    await client.query(`
      insert into attempt_costs_cursor (complete_since, next_day) values ('2000-01-01', current_date)
      on conflict (only_row) do nothing`);
  });
  await pool.query('vacuum analyze');
}

async function inTransaction(pool: pg.Pool, work: (client: pg.PoolClient) => Promise<void>): Promise<void> {
  const client = await pool.connect();
  try {
    // Checking the foreign keys would take most of the time.
    await client.query('begin; set local session_replication_role = replica; set local jit = off');
    await work(client);
    await client.query('commit');
  } finally {
    client.release(true);
  }
}

/** A UUID of version 7, because lists are in the order of their ids. */
function id(time: string, seed: string): string {
  const ms = `lpad(to_hex((date_part('epoch', ${time}) * 1000)::bigint), 12, '0')`;
  return `(${ms} || '7000' || '8' || left(md5(${seed}), 15))::uuid`;
}

const text = (value: string): string => `'${value.replaceAll("'", "''")}'`;
const json = (value: unknown): string => `${text(JSON.stringify(value))}::jsonb`;
const byEnding = (open: string, merged: string, closed: string, failed = closed): string =>
  `case ending when 'open' then ${open} when 'merged' then ${merged} when 'closed' then ${closed} else ${failed} end`;

const [TITLE, BODY] = [text(ISSUE.title), text(ISSUE.body)];
const TIMES = { created_at: 'at', updated_at: 'ended_at' };
const ATTEMPT = { task_id: 'task_id', attempt: '1' };
const TEAM_STATUS = byEnding(`'in_review'`, `'completed'`, `'cancelled'`, `'failed'`);
const OUTCOME = `case ending when 'failed' then 'failed' else 'done' end`;
const PULL_STATE = byEnding('null', `'merged'`, `'closed'`, 'null');
const PROFILE = `(select coalesce(min(agent_id), 'profile:builtin') from agents where source = 'profile' and removed_at is null)`;
const NO_REVIEWER = 'the team size is limited to one';
const IS_RECENT = `at > now() - interval '${HISTORY_DAYS} days'`;

type Insert = readonly [table: string, columns: Readonly<Record<string, string>>, rest?: string];

const MONITOR_ROWS: readonly Insert[] = [
  [
    'tasks',
    {
      id: 'task_id',
      source_type: `'gitea'`,
      external_id: `gitea_id || '#' || number`,
      repository_id: 'repository_id',
      repository: 'repository',
      number: 'number',
      title: TITLE,
      body: BODY,
      body_sha256: `encode(sha256(${BODY}), 'hex')`,
      content_revision: `repeat('0', 64)`,
      labels: `'{bzzz-task}'`,
      author: `'dev'`,
      kind: `'work'`,
      issue_state: byEnding(`'open'`, `'closed'`, `'closed'`),
      status: byEnding(`'in_review'`, `'completed'`, `'cancelled'`),
      state: byEnding(`'in_review'`, `'done'`, `'stopped'`, `'failed'`),
      state_reason: byEnding(`'pull_request'`, `'merged'`, `'cancelled'`, `'round_failed'`),
      state_revision: '9',
      assigned_team_id: 'team_id',
      base_branch: `'main'`,
      // No label in Gitea is newer, so none starts another attempt.
      order_entry: '1000000000',
      revision: '9',
      ...TIMES,
    },
  ],
  [
    'task_attempts',
    {
      ...ATTEMPT,
      title: TITLE,
      body: BODY,
      base_branch: `'main'`,
      branch: `replace(${text(BRANCH)}, '/1-', '/' || number || '-')`,
      head: 'head',
      seen_head: `case when ending <> 'open' then head end`,
      result: `jsonb_build_object('head', head, 'round', 1, 'reason', null, 'outcome', ${OUTCOME}, 'feedback', 0)`,
      pull_request: `case when has_ended_pull then number + 1 end`,
      pull_request_url: `case when has_ended_pull then 'http://gitea.example.com/pulls/' || number + 1 end`,
      pull_request_state: PULL_STATE,
      pull_request_checks: `case when has_ended_pull then 'none' end`,
      outcome_seen: PULL_STATE,
      due_at: `case ending when 'open' then at end`,
      request: json({ by: 'dev', goal: 'change', gesture: 'label' }),
      requester: json({ name: 'dev', isLogin: true }),
      team_state: `jsonb_build_object('id', team_id, 'revision', 9, 'state', ${json({ round: 1, reason: 'the work is done', feedback: 0, isAtRest: true, hasReviewer: false, isReviewRound: false, noReviewReason: NO_REVIEWER })})`,
      created_at: 'at',
    },
  ],
  [
    'task_results',
    {
      id: 'task_id',
      ...ATTEMPT,
      round: '1',
      outcome: OUTCOME,
      head: 'head',
      agent: `'builtin'`,
      title: TITLE,
      summary: BODY,
      submitted_at: 'ended_at',
      published_at: `case when ending <> 'open' then ended_at end`,
    },
  ],
  [
    'task_rounds',
    {
      ...ATTEMPT,
      round: '1',
      repository_id: 'repository_id',
      kind: `'change'`,
      agent_id: 'agent_id',
      began_at: 'at',
    },
  ],
  [
    'pull_outcomes',
    {
      ...ATTEMPT,
      repository_id: 'repository_id',
      profile: `'builtin'`,
      state: 'ending',
      opened_at: 'at',
      ended_at: 'ended_at',
      is_changed: 'number % 5 = 0',
      has_requested_changes: 'number % 3 = 0',
    },
    'where has_ended_pull',
  ],
  [
    'attempt_costs',
    {
      ...ATTEMPT,
      day: 'at::date',
      repository_id: 'repository_id',
      profile: `'builtin'`,
      cost: '300000',
      estimated_cost: '0',
    },
    `where ending <> 'open'`,
  ],
  [
    'issue_comments',
    {
      ...ATTEMPT,
      milestone: 'topic',
      body: BODY,
      body_sha256: `'0'`,
      posted_sha256: `'0'`,
      gitea_comment_id: '0',
      ...TIMES,
    },
    `, unnest('{team,pull_request}'::text[]) topic where ending <> 'open' and ${IS_RECENT}`,
  ],
];

const COMPOSER_ROWS: readonly Insert[] = [
  [
    'teams',
    {
      repository_id: 'repository_id',
      id: 'team_id',
      ...ATTEMPT,
      name: TITLE,
      project_name: 'repository',
      strategy: `'minimal_viable'`,
      status: TEAM_STATUS,
      deployment_status: `'removed'`,
      confidence: '0.95',
      classification: json({
        domains: ['backend'],
        evidence: ['title: "fix"'],
        priority: 'medium',
        task_type: 'bug_fix',
        complexity: 0.2,
        risk_level: 'low',
        risk_reasons: [],
        estimated_effort_hours: 2,
      }),
      round: json({
        role: 'executor',
        number: 1,
        reason: 'the team was composed',
        review: { head: null, newest: 'unreviewed', noReviewer: NO_REVIEWER },
        reviews: 0,
        feedback: 0,
        hasResult: true,
      }),
      revision: '9',
      ...TIMES,
    },
  ],
  ['team_roles', { id: 'team_id', team_id: 'team_id', role: `'executor'` }],
  [
    'team_assignments',
    {
      id: 'team_id',
      team_id: 'team_id',
      team_role_id: 'team_id',
      agent_id: PROFILE,
      score: '0.95',
      deployment_id: 'deployment_id',
      deployment_status: `'removed'`,
      status: byEnding(`'assigned'`, `'released'`, `'released'`),
      assigned_at: 'at',
    },
  ],
];

const ORCHESTRATOR_ROWS: readonly Insert[] = [
  [
    'deployment_owners',
    { owner_kind: `'team'`, owner_id: 'team_id', status: TEAM_STATUS, revision: '9', updated_at: 'ended_at' },
  ],
  [
    'deployments',
    {
      repository_id: 'repository_id',
      id: 'deployment_id',
      owner_kind: `'team'`,
      owner_id: 'team_id',
      task_id: 'task_id',
      project: 'repository',
      role: `'executor'`,
      agent_id: 'agent_id',
      profile_agent_id: PROFILE,
      runtime: `'process'`,
      image: `'whoosh-agent'`,
      environment: `jsonb_build_object('CHORUS_TASK_DESC', ${BODY})`,
      desired: `'absent'`,
      status: `'removed'`,
      revision: '6',
      ...TIMES,
    },
  ],
  [
    'agents',
    {
      id: 'agent_uuid',
      agent_id: 'agent_id',
      name: `'executor'`,
      role: `'executor'`,
      source: `'deployed'`,
      status: `'offline'`,
      deployment_id: 'deployment_id',
      team_id: 'team_id',
      generation: '1',
      last_seen: 'ended_at',
      removed_at: 'ended_at',
      revision: '3',
      ...TIMES,
    },
  ],
  ['working_times', { seat_id: 'deployment_id', generation: '1', worked_ms: '60000' }],
  [
    'model_calls',
    {
      repository_id: 'repository_id',
      id: id('at', 'agent_id || call'),
      agent_id: 'agent_id',
      task_id: 'task_id',
      repository: 'repository',
      provider: `'anthropic'`,
      model: `'example'`,
      status: `'settled'`,
      reserved_cost: '100000',
      cost: '100000',
      reserved_at: 'at',
      settled_at: 'at',
    },
    `, generate_series(1, 3) call where ending <> 'open' and ${IS_RECENT}`,
  ],
];

function history(service: string, life: string, lifeId: string, revisions: number): Insert {
  const hlc = `left(replace(task_id::text, '-', ''), 12) || ':000' || revision || ':0000'`;
  const columns = { life: text(life), life_id: lifeId, revision: 'revision', at: 'at', hlc };
  return [
    `${service}_history`,
    { ...columns, by: text(service), reason: `'generated'`, to_state: `'open'` },
    `, generate_series(1, ${revisions}) revision where ${IS_RECENT}`,
  ];
}

const HISTORY_ROWS = [
  history('monitor', 'task', 'task_id', 9),
  history('composer', 'team', 'team_id', 9),
  history('orchestrator', 'deployment', 'deployment_id', 6),
  history('orchestrator', 'agent', 'agent_uuid', 3),
];

/** @param tasks a query with one row for each task */
async function storeTasks(client: pg.PoolClient, tasks: string): Promise<void> {
  const key = `gitea_id || '#' || number`;
  const ids = ['task_id', 'team_id', 'deployment_id', 'agent_uuid'].map(
    (name) => `${id('at', `'${name}' || ${key}`)} as ${name}`,
  );
  await client.query(`
    create temporary table work on commit drop as
    select *, ${ids.join(', ')}, 'whoosh-executor-1-' || left(md5(${key}), 12) as agent_id, ending in ('merged', 'closed') as has_ended_pull,
      case ending when 'open' then at else at + number % 997 * interval '1 min' end as ended_at
    from (${tasks}) tasks order by at`);
  for (const [table, columns, rest = ''] of [
    ...MONITOR_ROWS,
    ...COMPOSER_ROWS,
    ...ORCHESTRATOR_ROWS,
    ...HISTORY_ROWS,
  ])
    await client.query(
      `insert into ${table} (${Object.keys(columns).join(', ')}) select ${Object.values(columns).join(', ')} from work ${rest}`,
    );
}
