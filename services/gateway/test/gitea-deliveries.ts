import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { openTestGitea, type TestGitea, until } from '@whoosh/testkit';

const REPO = 'acme/orders';
const ISSUE_TYPES = ['issues', 'issue_assign', 'issue_label', 'issue_milestone', 'issue_comment'];
const PULL_TYPES = [
  'comment',
  'label',
  'sync',
  'review_request',
  'review_approved',
  'review_comment',
  'review_rejected',
];

/** Each webhook, and the values of `X-Gitea-Event-Type` that it receives. */
export const EVENT_TYPES = {
  json: [
    ...ISSUE_TYPES,
    'create',
    'delete',
    'push',
    'status',
    'pull_request',
    ...PULL_TYPES.map((type) => `pull_request_${type}`),
  ],
  form: ISSUE_TYPES,
  unsigned: ISSUE_TYPES,
} as const;

export interface RecordedDelivery {
  readonly hook: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Makes a real Gitea send each of the `EVENT_TYPES`, and returns the deliveries with their headers and bytes. */
export async function recordDeliveries(secret: string): Promise<readonly RecordedDelivery[]> {
  const recorded: RecordedDelivery[] = [];
  await using receiver = createServer((request, response) => {
    const [hook, headers] = [request.url?.slice(1) ?? '', request.headers as Record<string, string>];
    void text(request).then((body) => {
      recorded.push({ hook, headers, body });
      response.end();
    });
  }).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  await using gitea = await openTestGitea();
  await gitea.createOrganization('acme');
  await gitea.createRepository(REPO);
  for (const [hook, events] of Object.entries(EVENT_TYPES)) {
    const config = {
      url: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/${hook}`,
      content_type: hook === 'form' ? 'form' : 'json',
      secret: hook === 'unsigned' ? '' : secret,
    };
    await gitea.admin.send('POST', `/repos/${REPO}/hooks`, { type: 'gitea', active: true, events, config });
  }
  const untilReceived = (hook: string, type: string) =>
    until(() => recorded.some((one) => one.hook === hook && one.headers['x-gitea-event-type'] === type), {
      describe: `the delivery ${type} of the webhook ${hook}`,
    });
  await work(gitea);
  // Gitea handles a push later, and sends nothing for a pull request whose branch is gone by then.
  await untilReceived('json', 'pull_request_sync');
  await gitea.admin.send('DELETE', `/repos/${REPO}/branches/fix`);
  for (const [hook, types] of Object.entries(EVENT_TYPES))
    for (const type of types) await untilReceived(hook, type);
  return [...recorded];
}

async function work(gitea: TestGitea): Promise<void> {
  const { admin } = gitea;
  const dev = await gitea.createUser('dev');
  await admin.addCollaborator(REPO, 'dev');
  await dev.createLabel(REPO, 'bug');
  const milestone = await dev.send<{ id: number }>('POST', `/repos/${REPO}/milestones`, { title: '1.0' });
  // These characters are escaped differently in JSON and in a form.
  const issue = await dev.createIssue(REPO, { title: 'Größe <b> & 100 % + 🚀', labels: ['bug'] });
  await dev.editIssue(REPO, issue.number, { assignees: ['dev'], milestone: milestone.id });
  await dev.comment(REPO, issue.number, 'A remark');
  await dev.commit(REPO, { branch: 'fix', files: { 'a.txt': 'a' } });
  const { number } = await dev.createPull(REPO, { head: 'fix', title: 'Fix' });
  await dev.addLabels(REPO, number, ['bug']);
  await dev.comment(REPO, number, 'A remark');
  await dev.send('POST', `/repos/${REPO}/pulls/${number}/requested_reviewers`, { reviewers: ['operator'] });
  for (const event of ['COMMENT', 'REQUEST_CHANGES', 'APPROVED'] as const)
    await admin.review(REPO, number, { event, body: 'Read.' });
  await dev.setStatus(
    REPO,
    await dev.commit(REPO, { branch: 'fix', files: { 'a.txt': 'b' } }),
    'ci',
    'success',
  );
}
