import { describe, expect, test } from 'vitest';
import { missingLabels, STANDARD_LABELS, duplicateLabelIds } from './labels.ts';
import {
  isDeleted,
  isMonitored,
  REPOSITORY_MISSING,
  REPOSITORY_MISSING_WAIT_MS,
  stepRepository,
  type Repository,
  type RepositoryInput,
} from './repository.ts';

const gitea = {
  giteaId: 1,
  fullName: 'acme/orders',
  owner: 'acme',
  name: 'orders',
  url: 'u',
  defaultBranch: 'main',
};
const added: RepositoryInput = {
  type: 'added',
  gitea,
  newId: 'r',
  monitorIssues: true,
  chorusLabelsOnly: true,
  by: 'user:op',
  at: 1,
};
const content = (chorusIssues: number, issues: number, complete = true): RepositoryInput => ({
  type: 'content_seen',
  chorusIssues,
  issues,
  complete,
  at: 2,
});
const scanStarted: RepositoryInput = { type: 'scan_started', at: 2 };
const failed: RepositoryInput = { type: 'failed', reason: 'not found', retryInMs: 100, at: 3 };
const removed: RepositoryInput = { type: 'removed', by: 'x', at: 5 };
const settings = (patch: object): RepositoryInput => ({ type: 'settings', by: 'user:op', at: 4, ...patch });
const after = (...inputs: RepositoryInput[]) =>
  inputs.reduce<Repository | undefined>(
    (before, input) => stepRepository(before, input)!.repository,
    undefined,
  )!;

describe('states of a repository', () => {
  test.each<{ name: string; inputs: RepositoryInput[]; states: string[] }>([
    {
      name: 'becomes active when content is found',
      inputs: [added, scanStarted, content(1, 5)],
      states: ['pending', 'initial_scan', 'active'],
    },
    {
      name: 'stays in its initial scan without CHORUS issues',
      inputs: [added, scanStarted, content(0, 5)],
      states: ['pending', 'initial_scan'],
    },
    {
      name: 'becomes active when a complete scan finds no issue',
      inputs: [added, scanStarted, content(0, 0)],
      states: ['pending', 'initial_scan', 'active'],
    },
    {
      name: 'does not change after an empty page of an unfinished scan',
      inputs: [added, scanStarted, content(0, 0, false)],
      states: ['pending', 'initial_scan'],
    },
    {
      name: 'leaves the error when it can be read again',
      inputs: [added, content(1, 1), failed, content(1, 1)],
      states: ['pending', 'active', 'error', 'active'],
    },
    { name: 'ignores a second addition', inputs: [added, added], states: ['pending'] },
    {
      name: 'ignores failures while it is disabled',
      inputs: [added, settings({ enabled: false }), failed],
      states: ['pending', 'disabled'],
    },
    {
      name: 'scans again after it was enabled',
      inputs: [added, content(1, 1), settings({ enabled: false }), settings({ enabled: true })],
      states: ['pending', 'active', 'disabled', 'pending'],
    },
    {
      name: 'scans again when it takes more issues',
      inputs: [added, content(1, 1), settings({ chorusLabelsOnly: false })],
      states: ['pending', 'active', 'pending'],
    },
    {
      name: 'keeps its row when it is removed and added again',
      inputs: [added, removed, added],
      states: ['pending', 'disabled', 'pending'],
    },
  ])('$name', ({ inputs, states }) => {
    let repository: Repository | undefined;
    const seen: string[] = [];
    for (const input of inputs) {
      const step = stepRepository(repository, input);
      if (step === undefined) continue;
      expect(step.repository.revision).toBe((repository?.revision ?? 0) + 1);
      repository = step.repository;
      seen.push(repository.syncStatus);
    }
    expect(seen).toEqual(states);
    expect(repository?.id).toBe('r');
  });
});

test.each([
  { name: 'a new repository', inputs: [], is: true },
  { name: 'one that cannot be read', inputs: [failed], is: true },
  { name: 'one whose issues are left out', inputs: [settings({ monitorIssues: false })], is: false },
  { name: 'a disabled one', inputs: [settings({ enabled: false })], is: false },
  { name: 'a removed one that is enabled', inputs: [removed, settings({ enabled: true })], is: false },
])('is monitored: $name: $is', ({ inputs, is }) => {
  expect(isMonitored(after(added, ...inputs))).toBe(is);
});

describe('a repository that Gitea cannot find', () => {
  const missing = (at: number): RepositoryInput => ({ ...failed, reason: REPOSITORY_MISSING, at });
  const end = 10 + REPOSITORY_MISSING_WAIT_MS;

  test.each([
    { name: 'not before the wait is over', inputs: [missing(10), missing(20)], now: end - 1, is: false },
    { name: 'an hour after the first failure', inputs: [missing(10), missing(20)], now: end, is: true },
    { name: 'also after another failure in between', inputs: [missing(10), failed], now: end, is: true },
    { name: 'not after other failures', inputs: [failed, failed], now: end, is: false },
    { name: 'not when it was read meanwhile', inputs: [missing(10), content(1, 1)], now: end, is: false },
    {
      name: 'not when it was found meanwhile, although reading it failed',
      inputs: [missing(10), scanStarted, failed, missing(20)],
      now: end,
      is: false,
    },
  ])('counts as deleted: $name', ({ inputs, now, is }) => {
    expect(isDeleted(after(added, ...inputs), now)).toBe(is);
  });
});

test.each([
  { name: 'another name', edit: { fullName: 'acme/sales' }, reason: 'renamed from acme/orders' },
  {
    name: 'another default branch',
    edit: { defaultBranch: 'trunk' },
    reason: 'the default branch is trunk now',
  },
])('a repository gets $name', ({ edit, reason }) => {
  const { repository } = stepRepository(undefined, added)!;
  const renamed = { type: 'renamed', gitea: { ...gitea, ...edit }, at: 2 } as const;
  const step = stepRepository(repository, renamed)!;
  expect(step).toMatchObject({ repository: edit, change: { reason } });
  expect(stepRepository(step.repository, renamed)).toBeUndefined();
});

test('creates the missing labels, compared without case, and deletes duplicates except the lowest id', () => {
  expect(missingLabels([]).length).toBe(10);
  expect(missingLabels(STANDARD_LABELS.map(({ name }) => name))).toEqual([]);
  expect(
    missingLabels(['BUG', ...STANDARD_LABELS.slice(1).map(({ name }) => name)]).map(({ name }) => name),
  ).toEqual([]);
  expect(
    duplicateLabelIds([
      { id: 9, name: 'bug' },
      { id: 4, name: 'bug' },
      { id: 5, name: 'mine' },
      { id: 6, name: 'mine' },
    ]),
  ).toEqual([9]);
});

describe('problems of a repository that is read nevertheless', () => {
  const repository = stepRepository(undefined, added)!.repository;
  const problem = (text: string | null): RepositoryInput => ({
    type: 'problem',
    topic: 'labels',
    text,
    at: 5,
  });
  const hook = (error?: string): RepositoryInput => ({
    type: 'hook',
    webhook: error === undefined ? 'installed' : 'refused',
    webhookId: null,
    secretSha256: null,
    error,
    at: 6,
  });

  test('stores each topic, changes nothing for the same text, and removes a solved problem', () => {
    const withLabels = stepRepository(repository, problem('no right'))!.repository;
    expect(stepRepository(withLabels, problem('no right'))).toBeUndefined();
    const withBoth = stepRepository(withLabels, hook('rejected'))!.repository;
    expect(withBoth).toMatchObject({
      syncStatus: 'pending',
      problems: { labels: 'no right', webhook: 'rejected' },
    });
    expect(stepRepository(withBoth, hook())!.repository.problems).toEqual({ labels: 'no right' });
    expect(stepRepository(withBoth, problem(null))!.repository.problems).toEqual({ webhook: 'rejected' });
  });
});
