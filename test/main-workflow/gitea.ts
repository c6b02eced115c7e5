/** The actions of a developer in Gitea, over its API. */
import { GiteaRefusal } from '@whoosh/testkit';

/** A merge runs several git commands and hooks before Gitea answers. */
const TIMEOUT_MS = 60_000;

export interface Issue {
  readonly number: number;
  readonly title: string;
  readonly state: string;
}

export const BRIEF = {
  title: 'Design Brief: returns portal',
  labels: ['chorus-entrypoint'],
  body: `## Goal
Customers return goods on their own: they pick an order, say why, print a label and follow the refund.

## Scope
- A page to choose the lines of an order and a reason.
- A label as PDF, a state that the customer can follow.

## Constraints
- PostgreSQL stays the source of truth. Personal data is seen by the customer and by support only.
- Deployed with the existing pipeline.

## Quality
Acceptance tests for every rule of the return policy.
`,
} as const;

export const TASK_FILE = 'src/total.ts';

export const TASK = {
  title: 'Fix the crash when an order has no lines',
  labels: ['bzzz-task', 'bug'],
  // The built-in agent writes the file that an issue names, with the content of the code block.
  body: `The TypeScript service throws "cannot read properties of undefined" in the order list when an order has no lines. Expected: a total of zero. Add the file \`${TASK_FILE}\`:

\`\`\`ts
export const totalOf = (order: { lines?: { price: number }[] }) =>
  (order.lines ?? []).reduce((sum, { price }) => sum + price, 0);
\`\`\`
`,
} as const;

export class Gitea {
  readonly #base: string;
  readonly token: string;

  constructor(base: string, token: string) {
    this.#base = base;
    this.token = token;
  }

  /** With the developer's login. */
  cloneUrl(repository: string): string {
    return `${this.#base.replace('://', `://dev:${this.token}@`)}/${repository}.git`;
  }

  async open(
    repository: string,
    issue: { title: string; body: string; labels: readonly string[] },
  ): Promise<Issue> {
    const known = await this.send<{ id: number; name: string }[]>(
      'GET',
      `/repos/${repository}/labels?limit=50`,
    );
    const ids = issue.labels.map((name) => known.find((label) => label.name === name)?.id);
    if (ids.includes(undefined))
      throw new Error(`${repository} lacks one of the labels ${issue.labels.join(', ')}`);
    return this.send<Issue>('POST', `/repos/${repository}/issues`, {
      title: issue.title,
      body: issue.body,
      labels: ids,
    });
  }

  edit(repository: string, number: number, change: object): Promise<Issue> {
    return this.send<Issue>('PATCH', `/repos/${repository}/issues/${number}`, change);
  }

  comments(
    repository: string,
    number: number,
  ): Promise<{ id: number; body: string; user: { login: string } }[]> {
    return this.send('GET', `/repos/${repository}/issues/${number}/comments`);
  }

  async send<Data>(method: string, path: string, body?: object): Promise<Data> {
    const response = await fetch(`${this.#base}/api/v1${path}`, {
      method,
      headers: { authorization: `token ${this.token}`, 'content-type': 'application/json' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    const text = await response.text();
    if (!response.ok) throw new GiteaRefusal(`${method} ${path}`, response.status, text);
    return (text === '' ? undefined : JSON.parse(text)) as Data;
  }
}

/** Settings for a repository without workflows. With Actions, Gitea starts git processes for each event to look for some. */
export const WITHOUT_ACTIONS = { has_actions: false };
