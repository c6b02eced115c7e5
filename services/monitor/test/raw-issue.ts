import { type RawContent } from '../src/tasks/domain/content.ts';

/** An issue with the label for work, as the tests of the rules read it. */
export const RAW_ISSUE: RawContent = {
  sourceType: 'gitea',
  externalId: '1#7',
  repositoryId: '018f0000-0000-7000-8000-000000000001',
  repository: 'acme/orders',
  number: 7,
  title: 'Fix it',
  body: '',
  url: null,
  labels: ['bzzz-task'],
  assignees: [],
  author: 'dev',
  issueState: 'open',
  baseBranch: 'main',
  sourceUpdatedAt: 1_000_000,
};
