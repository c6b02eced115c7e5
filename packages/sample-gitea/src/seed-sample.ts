import { DEVELOPER } from './accounts.ts';
import { type GiteaApi } from './gitea-api.ts';

const ORGANIZATION = 'acme';
const REPOSITORIES = [
  { name: 'orders', description: 'Order service' },
  { name: 'storefront', description: 'The shop that customers see' },
];
const LABELS = [
  { name: 'bzzz-task', color: '#ff6b6b', description: 'Work for an agent team' },
  { name: 'chorus-entrypoint', color: '#00aabb', description: 'Kickoff brief' },
  { name: 'bug', color: '#ee0701' },
];

interface Label {
  readonly id: number;
  readonly name: string;
}

/** Creates an organization with two repositories, labels and an issue. Skips what an interrupted run has created. */
export async function seedSample(api: GiteaApi): Promise<void> {
  if (!(await api.exists(`/orgs/${ORGANIZATION}`)))
    await api.send('POST', '/orgs', { username: ORGANIZATION });
  for (const repository of REPOSITORIES) {
    const path = `/repos/${ORGANIZATION}/${repository.name}`;
    if (!(await api.exists(path))) {
      const firstCommit = { auto_init: true, readme: 'Default', default_branch: 'main' };
      await api.send('POST', `/orgs/${ORGANIZATION}/repos`, { ...repository, ...firstCommit });
    }
    await api.send('PUT', `${path}/collaborators/${DEVELOPER}`, { permission: 'write' });
    const known = await api.send<Label[]>('GET', `${path}/labels`);
    for (const label of LABELS)
      if (!known.some(({ name }) => name === label.name)) await api.send('POST', `${path}/labels`, label);
  }
  const orders = `/repos/${ORGANIZATION}/orders`;
  if (await api.exists(`${orders}/issues/1`)) return;
  const labels = await api.send<Label[]>('GET', `${orders}/labels`);
  const issue = {
    title: 'Retry failed card payments',
    body: 'Payments that fail with a network error are retried three times.',
    labels: labels.filter(({ name }) => name === 'bug').map(({ id }) => id),
  };
  await api.send('POST', `${orders}/issues`, issue, DEVELOPER);
}
