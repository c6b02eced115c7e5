import { until } from '@whoosh/testkit';
import { UserRepository } from '../../main-workflow/user-repository.ts';
import { IS_SHORT, type Line, type Row, scaled, secondsOf } from '../row.ts';
import { type StartedCommand } from '../systems/start-command.ts';
import { IN_SANDBOX, startWorkingWhoosh } from '../systems/working-whoosh.ts';

const SUITE_SECONDS = scaled(60, 0);
const PULLS = scaled(5);
const WAIT = { timeoutMs: 900_000, everyMs: 250 };

const testOf = (name: string, body: string) =>
  `import test from 'node:test';\nimport assert from 'node:assert';\ntest('${name}', async () => {\n  ${body}\n});\n`;

function createRepository(whoosh: StartedCommand): Promise<UserRepository> {
  const fees = Array.from({ length: PULLS + 1 }, (_, index) => [`fee-${index}.js`, 'export default 0;\n']);
  return UserRepository.create(whoosh, 'slow-suite', {
    ...(Object.fromEntries(fees) as Record<string, string>),
    '.whoosh.yaml': 'merge: approved\nreview: never\n',
    'package.json': JSON.stringify({ name: 'fees', type: 'module', scripts: { test: 'node --test' } }),
    'test/rest.test.js': testOf(
      'the rest',
      `await new Promise((done) => setTimeout(done, ${SUITE_SECONDS * 1_000}));`,
    ),
    'review.sh': `sleep ${SUITE_SECONDS}\n`,
  });
}

/** Returns the number of its pull request, when that is ready with proof. */
async function fixFee(repository: UserRepository, index: number): Promise<number> {
  const test = testOf(`fee ${index}`, `assert.equal((await import('../fee-${index}.js')).default, 5);`);
  const script = `sed -i s/0/5/ fee-${index}.js\ncat > test/fee-${index}.test.js <<'END'\n${test}END`;
  const { number, draft, body } = await repository.pullOf(
    await repository.order(script, `Fix the fee ${index}`),
  );
  if (draft || !/Fails? before/.test(body)) throw new Error(`#${number} is not ready with proof:\n${body}`);
  return number;
}

async function mergeAll(repository: UserRepository, pulls: readonly number[]): Promise<void> {
  for (const pull of pulls) await repository.api('POST', `/pulls/${pull}/reviews`, { event: 'APPROVED' });
  for (const pull of pulls)
    await until(
      async () => (await repository.api<{ merged: boolean }>('GET', `/pulls/${pull}`)).merged,
      WAIT,
    );
}

export const timeToReady: Row = {
  name: 'M18',
  subject: 'ready',
  method: `\`npm test\` has one test that sleeps ${SUITE_SECONDS} s. The agent is a shell script that fixes a bug and adds a test at once, in the sandbox. The first task has no result of the base yet. The reviewer sleeps as long as the suite. All ${PULLS} pull requests of the queue are approved at the same time. The baseline is one \`npm test\` in a clone.`,
  async measure() {
    await using whoosh = await startWorkingWhoosh({ ...IN_SANDBOX, WHOOSH_COMPOSER_MAX_TEAM_SIZE: '2' });
    const repository = await (await createRepository(whoosh)).watch();
    const suite = await secondsOf(() => repository.sh('npm test'));
    const pulls: number[] = [];
    const ready = await secondsOf(async () => pulls.push(await fixFee(repository, 0)));
    pulls.push(
      ...(await Promise.all(Array.from({ length: PULLS - 1 }, (_, index) => fixFee(repository, index + 1)))),
    );
    const merged = await secondsOf(() => mergeAll(repository, pulls));
    // The system of the short form has no reviewer.
    const reviewed = IS_SHORT ? ready : await withReviewer(repository);
    const line = (what: string, figure: number, ratioMax: number): Line => ({
      what,
      figure,
      unit: 's',
      baseline: { what: 'one run of the suite', figure: suite },
      aim: { ratioMax },
    });
    return {
      lines: [
        line('label → ready, for a bug fix with proof', ready, 1.25),
        line('the same with a reviewer who needs as long as the suite', reviewed, 1.5),
        line(`${PULLS} approved pull requests are merged`, merged, 5.5),
      ],
      figures: { ready_s: ready, reviewed_s: reviewed, merged_s: merged },
      baseline: { suite_s: suite },
    };
  },
};

async function withReviewer(repository: UserRepository): Promise<number> {
  await repository.sh('git pull -q origin main');
  await repository.push({ '.whoosh.yaml': 'review: always\n' });
  return await secondsOf(() => fixFee(repository, PULLS));
}
