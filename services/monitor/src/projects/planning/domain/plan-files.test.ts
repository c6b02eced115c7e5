import { councils } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { kindOfFile, planChanges, planFolder } from './plan-files.ts';

test('each attempt has its own folder, without the words "Design Brief"', () => {
  expect([1, 2].map((attempt) => planFolder(7, '[Design Brief] Link shortener', attempt))).toEqual([
    'docs/kickoff/7-link-shortener',
    'docs/kickoff/7-link-shortener.2',
  ]);
});

test.each([
  ['p/scaffold-plan.md', 'scaffold_plan'],
  ['p/kickoff-manifest.md', 'kickoff_manifest'],
  ['p/acceptance/data/a.txt', 'gate_tests'],
  ['p/notes.md', undefined],
  ['p.2/scaffold-plan.md', undefined],
])('%s belongs to %s', (path, kind) => {
  expect(kindOfFile('p', path, councils.ARTIFACT_KINDS)).toBe(kind);
});

const before = { same: '1\n', edited: '1', dropped: '1' };
const wanted = Object.entries({ same: '1', edited: '2', added: '2' }).map(([path, content]) => ({
  path,
  content,
}));
const compare = (now: Record<string, string>) =>
  planChanges(new Map(Object.entries(before)), new Map(Object.entries(now)), wanted);

test("a revision commits only its own changes, and keeps a person's change of another file", () => {
  expect(compare({ ...before, same: 'by a person' })).toEqual({
    changed: ['edited', 'added', 'dropped'],
    removed: ['dropped'],
    conflicts: [],
    commit: {
      files: [
        { path: 'edited', content: '2', replaces: true },
        { path: 'added', content: '2', replaces: false },
      ],
      removes: ['dropped'],
    },
  });
});

test('a file that a person has also changed, added or removed is a conflict', () => {
  expect(compare({ same: '1', added: '3', dropped: '3' }).conflicts).toEqual(['edited', 'added', 'dropped']);
});

test('a revision that is already committed needs no commit, and still names its changes', () => {
  expect(compare({ same: '1', edited: '2', added: '2' })).toMatchObject({
    commit: undefined,
    conflicts: [],
    removed: ['dropped'],
  });
});
