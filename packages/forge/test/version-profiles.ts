/** How other servers differ from Gitea 1.25 in the requests that the adapter makes, according to their source code. */
import { type Interceptor } from '@whoosh/testkit';

export function reports(version: string): Interceptor {
  return async (request, forward) => {
    const response = await forward();
    return request.path === '/version' ? { ...response, body: { version } } : response;
  };
}

/** The server does not know the event `status`, and drops it from a new webhook without an error. */
const dropsStatusEvent: Interceptor = (request, forward) => {
  if (request.method === 'POST' && request.path.endsWith('/hooks')) {
    const hook = request.body as { events: string[] };
    hook.events = hook.events.filter((event) => event !== 'status');
  }
  return forward();
};

/** A pull request that the server cannot load is listed as null. Here every repository has one. */
const listsBrokenPullRequest: Interceptor = async (request, forward) => {
  const response = await forward();
  if (request.method !== 'GET' || !request.path.endsWith('/pulls') || !Array.isArray(response.body))
    return response;
  response.headers.set('x-total-count', `${Number(response.headers.get('x-total-count')) + 1}`);
  return request.query.get('page') === '1'
    ? { ...response, body: [null, ...(response.body as unknown[])] }
    : response;
};

/** Only the labels of the repository are found by their names. */
const ignoresNamesOfInheritedLabels: Interceptor = async (request, forward) => {
  const { method, path, body } = request;
  if (method !== 'POST' || !/\/issues\/\d+\/labels$/.test(path)) return forward();
  Object.assign(request, { method: 'GET', path: path.replace(/\/issues\/\d+/, ''), body: undefined });
  const names = ((await forward()).body as { name: string }[]).map(({ name }) => name);
  const labels = (body as { labels: (string | number)[] }).labels.filter(
    (label) => typeof label === 'number' || names.includes(label),
  );
  Object.assign(request, { method, path, body: { labels } });
  return forward();
};

/** Changes each response with the combined status of a commit. */
function combinedStatus(
  change: (page: { statuses: unknown[] | null }, headers: Headers) => unknown,
): Interceptor {
  return async (request, forward) => {
    const response = await forward();
    if (!/\/commits\/\w+\/status$/.test(request.path)) return response;
    return { ...response, body: change(response.body as { statuses: unknown[] | null }, response.headers) };
  };
}

/** A page without checks has no total, and only zero values. */
const zeroesEmptyStatus = combinedStatus((page, headers) => {
  if ((page.statuses ?? []).length > 0) return page;
  headers.delete('x-total-count');
  return { state: '', sha: '', total_count: 0, statuses: null, repository: null };
});

/** A commit without checks is called pending. */
const callsNoChecksPending = combinedStatus((page, headers) =>
  headers.get('x-total-count') === '0' ? { state: 'pending', total_count: 0, statuses: [] } : page,
);

/** Pages of checks link to each other under the server's ROOT_URL. */
const linksStatusPages = combinedStatus((page, headers) => {
  if (Number(headers.get('x-total-count')) > 50)
    headers.set('link', '<http://gitea.invalid/?page=2>; rel="next"');
  return page;
});

function hasForgejoApi(version: string): Interceptor {
  return (request, forward) =>
    request.path === '/api/forgejo/v1/version'
      ? { status: 200, headers: new Headers({ 'content-type': 'application/json' }), body: { version } }
      : forward();
}

/** The links of pages and clones have the host of the request. */
const linksToRequestHost: Interceptor = async (request, forward) => {
  const response = await forward();
  if (response.body === undefined || Buffer.isBuffer(response.body)) return response;
  const text = JSON.stringify(response.body).replaceAll(
    /("(?:html|clone)_url":"http:\/\/)[^/]+/g,
    (_, start: string) => `${start}${request.headers.get('host')}`,
  );
  return { ...response, body: JSON.parse(text) as unknown };
};

/** The link of a review has the review's id, and not that of its entry in the timeline. */
const linksReviewsById: Interceptor = async ({ path }, forward) => {
  const response = await forward();
  if (path.endsWith('/reviews') && Array.isArray(response.body))
    for (const review of response.body as { id: number; html_url: string }[])
      review.html_url = review.html_url.replace(/#.*/, `#pullrequestreview-${review.id}`);
  return response;
};

/** Runs call their commit `commit_sha`. Jobs come as a bare list, in the order of their ids, without commit, link and conclusion. */
export const listsJobsAsForgejo: Interceptor = async ({ path }, forward) => {
  const response = await forward();
  if (response.status !== 200 || !/\/actions\/runs(?:\/\d+\/jobs)?$/.test(path)) return response;
  type Entry = { id: number } & Record<string, unknown>;
  const { jobs, workflow_runs: runs = [] } = response.body as { jobs?: Entry[]; workflow_runs?: Entry[] };
  const body = jobs
    ?.toSorted((a, b) => a.id - b.id)
    .map(({ id, name, conclusion }) => ({ id, name, status: conclusion ?? 'waiting' })) ?? {
    total_count: runs.length,
    workflow_runs: runs.map(({ id, html_url, head_sha }) => ({ id, html_url, commit_sha: head_sha })),
  };
  return { ...response, body };
};

function forgejo(version: string): Interceptor[] {
  return [
    reports(version),
    hasForgejoApi(version),
    dropsStatusEvent,
    listsBrokenPullRequest,
    callsNoChecksPending,
  ];
}

export const PROFILES = [
  {
    name: 'Gitea 1.22',
    checkEvents: false,
    differences: [
      reports('1.22.6'),
      dropsStatusEvent,
      listsBrokenPullRequest,
      ignoresNamesOfInheritedLabels,
      zeroesEmptyStatus,
    ],
  },
  {
    name: 'Gitea 1.23',
    checkEvents: false,
    differences: [reports('1.23.0'), dropsStatusEvent, zeroesEmptyStatus],
  },
  { name: 'Gitea 1.24', checkEvents: true, differences: [reports('1.24.0')] },
  {
    name: 'Gitea 1.26',
    checkEvents: true,
    differences: [reports('1.26.0'), linksStatusPages, linksToRequestHost],
  },
  {
    name: 'Gitea 28',
    checkEvents: true,
    differences: [reports('28.3.0'), linksReviewsById, linksStatusPages, linksToRequestHost],
  },
  { name: 'Forgejo 13', checkEvents: false, differences: forgejo('13.0.0+gitea-1.22.0') },
  { name: 'Forgejo 16', checkEvents: false, differences: [...forgejo('16.0.5'), listsJobsAsForgejo] },
] as const;
