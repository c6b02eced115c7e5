/** An acceptance test from its correction to the task that amends it after the project. A script takes the place of the model. */
import { expect, test } from 'vitest';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';
import { SCRIPTED_AGENT, ScriptedProject } from '../projects/scripted-project.ts';
import { A } from '../projects/two-steps.ts';

const TEST = 'docs/kickoff/1-files/acceptance/C1.sh';
const OBJECT = `sh ${TEST} || echo '{"outcome": "wrong_test", "criteria": ["C1"], "summary": "It wants another letter."}' > "$ANSWER"`;

test('a wrong test costs three turns and one merge, and the corrected one guards a later task', async () => {
  await using whoosh = await startWhoosh({
    inOneProcess: true,
    env: { ...SCRIPTED_AGENT, ...WITHOUT_REVIEWER },
  });
  const project = await ScriptedProject.create(whoosh, 'wrong');
  const script = {
    criteria: { C1: 'grep -qx typo a.txt' },
    corrected: { criteria: { C1: 'grep -qx a a.txt' }, after: 'It wants another letter.' },
    steps: [{ ...A, sh: `${A.sh}; ${OBJECT}` }],
  };
  await project.open(script, { hasProjectBranch: true });
  await project.mergePlan();
  const { amendment, needs } = await project.when(
    'an amendment',
    (brief) => brief.amendment?.state === 'open',
  );
  expect(needs).toEqual([expect.stringContaining('has an amendment')]);
  await project.merge(amendment!.number);
  const { result } = await project.when('a result', (brief) => brief.result?.state === 'open');
  expect((await project.turns()).slice(6).map(({ kind }) => kind)).toEqual([
    'executor',
    'qa-lead/propose',
    'eng-lead/critique',
    'executor',
    'trial',
  ]);
  await project.merge(result!.number);
  await project.inStage('done');

  const issue = await project.order(
    'Write z',
    `echo z > a.txt
if grep -q 'lets you chang[e]' "$PROMPT"; then echo 'grep -qx z a.txt' > ${TEST}; fi
if grep -q 'fail only with your chang[e]' "$PROMPT"; then ${OBJECT}; fi`,
  );
  await project.said(issue, /\n@whoosh amend #1\n[^]*It wants another letter/);
  expect((await project.turns()).at(-2)?.prompt).toContain('Each step writes its own file.');
  await project.say(issue, '@whoosh amend #1');
  await project.said(issue, /is ready/);
  const { number, body } = await project.repository.pullOf(issue);
  expect(body).toContain('`acceptance tests of #1` (1 passed)');
  expect(body).toContain('`dev` has allowed this task to amend');

  const { head } = await project.pull(number);
  await project.repository.sh(
    `git fetch -q origin ${head.ref}; git checkout -q FETCH_HEAD; echo y > a.txt; git commit -qam y; git push -q origin HEAD:${head.ref}`,
  );
  await project.said(issue, /`acceptance tests of #1` failed/);
}, 900_000);
