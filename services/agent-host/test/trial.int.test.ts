import { type project } from '@whoosh/contracts';
import { expect, onTestFinished, test } from 'vitest';
import { playRound } from './play-round.ts';
import { bubblewrap, openMachine } from './sandbox/user-machine.ts';
import { TestGateway } from './test-gateway.ts';

const PROJECT: project.ProjectWork = {
  brief_id: '018f0000-0000-7000-8000-0000000000b1',
  brief_attempt: 1,
  step: 2,
  kind: 'trial',
  brief: { number: 1, title: 'Design Brief: Notes', body: '`notes export` prints JSON.' },
  folder: 'docs/kickoff/1-notes',
  decisions: '',
  criteria: [{ id: 'C1', text: 'It adds a note.', by_person: false }],
  own_criteria: [],
  steps: [
    { step: 1, title: 'Add', status: 'merged', criteria: ['C1'], summary: 'Everything works.' },
    {
      step: 3,
      kind: 'gap',
      title: 'Reject a bad date',
      status: 'merged',
      criteria: [],
      description: 'Try banana.',
    },
  ],
  comments: [{ author: 'dev', body: 'Notes have a date.', path: null }],
};
const REPORT = {
  criteria: [{ criterion: 'C1', verdict: 'met', evidence: 'It printed "Added".' }],
  gaps: [{ title: 'Add export', description: 'It is unknown.', criteria: [] }],
};

async function openTrial(setup: string): Promise<TestGateway> {
  const files = { 'README.md': '# Notes\n', '.whoosh.yaml': `setup: ${setup}\n` };
  const gateway = await TestGateway.start({ title: 'Try the product', body: '' }, files);
  onTestFinished(() => gateway[Symbol.asyncDispose]());
  gateway.task = {
    ...gateway.task,
    project: PROJECT,
    request: { goal: 'answer', gesture: 'label', by: null },
  };
  return gateway;
}

test('a trial gets the environment and the brief without summaries, reports after a second request, and pushes nothing', async () => {
  const gateway = await openTrial('touch ready');

  const result = await playRound(gateway, [
    { run: 'test -f ready && echo changed > README.md && touch notes.json', says: 'All fine.' },
    { says: REPORT },
  ]);

  expect(result).toMatchObject({
    outcome: 'no_change',
    head: null,
    trial: { commit: gateway.git('rev-parse', 'main'), ...REPORT },
    notices: [expect.stringMatching(/changed during the trial.*: `README.md`\.$/)],
  });
  expect(result.prompts[0]).toContain('`notes export` prints JSON.');
  expect(result.prompts[0]).toContain('\n- C1: It adds a note.\n');
  expect(result.prompts[0]).toMatch(/dev: Notes have a date\.[^]*# Earlier gaps[^]*bad date\n\nTry banana\./);
  expect(result.prompts[0]).not.toContain('Everything works.');
  expect(gateway.git('branch', '--format=%(refname:short)')).toBe('main');
});

test('a trial gets the known way to start the application', async () => {
  const gateway = await openTrial('touch ready\npreview: {start: sh serve.sh, seed: sh seed.sh}');

  const { prompts } = await playRound(gateway, [{ says: REPORT }]);

  expect(prompts[0]).toMatch(/# The known way to start it[^]*sh serve\.sh[^]*sh seed\.sh/);
});

test('a step warns of its migration, and of what its agent says', async () => {
  const gateway = await openTrial("'true'");
  gateway.task = { ...gateway.task, request: undefined, project: { ...PROJECT, kind: 'planned' } };

  const { notices } = await playRound(gateway, [
    {
      files: { 'migrations/2.sql': 'select 1;\n', 'migrations/README.md': 'Notes\n' },
      says: { outcome: 'done', title: 'Add likes', summary: 'Done.', warnings: ['Set LIKES_KEY.'] },
    },
  ]);

  expect(notices?.slice(0, 2)).toEqual([
    'A new migration must run when you deploy: `migrations/2.sql`.',
    'The agent warns: Set LIKES_KEY.',
  ]);
});

test('a trial starts after a failed setup, and fails without a report', async () => {
  const gateway = await openTrial('exit 3');

  const result = await playRound(gateway, [
    { says: { outcome: 'done', summary: 'Fine.' } },
    { says: 'Fine.' },
  ]);

  expect(result.outcome).toBe('failed');
  expect(result.trial).toBeUndefined();
  expect(result.prompts).toEqual([
    expect.stringContaining('has failed in the current folder with exit code 3'),
    expect.stringMatching(/^Your last message has no report of the trial\./),
  ]);
});

test.runIf(bubblewrap)(
  "the host records the transcript in a sandbox without the agent's changes",
  async () => {
    const gateway = await openTrial('touch ready');
    const demo = ['cat README.md; ls ready > list', 'cat list; exit 3', 'x'.repeat(500)];
    const transcript = [{ command: 'true', output: 'Invented.', exit_code: 0 }];

    const { trial, notices } = await (
      await openMachine()
    ).play(gateway, [
      { run: 'echo changed > README.md', says: { ...REPORT, demo, transcript, start: 'sh notes' } },
    ]);

    expect(trial).toMatchObject({
      start: ['sh notes'],
      transcript: [
        { command: demo[0], output: '# Notes', exit_code: 0 },
        { command: demo[1], output: 'ready', exit_code: 3 },
      ],
    });
    expect(notices).toContainEqual(expect.stringContaining('Commands are left out'));
  },
);

test('the agent for a request on the result names the criteria that it would change', async () => {
  const gateway = await openTrial('touch ready');
  gateway.task = {
    ...gateway.task,
    request: undefined,
    project: { ...PROJECT, kind: 'gap', corrects: 'request' },
  };

  const result = await playRound(gateway, [
    { says: { outcome: 'no_change', summary: 'C1 wants it.', changes_criteria: ['c1', 'C9'] } },
  ]);

  expect(result).toMatchObject({ outcome: 'no_change', head: null, changes_criteria: ['C1'] });
  expect(result.prompts[0]).toContain('"changes_criteria"');
});
