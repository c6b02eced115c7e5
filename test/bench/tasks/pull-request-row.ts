import { setTimeout as delay } from 'node:timers/promises';
import { GiteaRefusal, until } from '@whoosh/testkit';
import { UserRepository } from '../../main-workflow/user-repository.ts';
import { distribution, faultsOf, IS_SHORT, median, type Row, scaled } from '../row.ts';
import { IN_SANDBOX, startWorkingWhoosh } from '../systems/working-whoosh.ts';

const TASKS = scaled(9);
/** Gitea and WHOOSH finish the work that the new issue and the last pull request have caused. */
const PAUSE_MS = IS_SHORT ? 0 : 4_000;
const ASK_EVERY_MS = 50;
const WAIT_MS_MAX = 120_000;

/** Opens an issue, labels it later, and returns the milliseconds from the label until Gitea has the pull request. */
async function labelToPull(repository: UserRepository, label: number, name: string): Promise<number> {
  const body = `\`\`\`sh\necho 1 > ${name}.txt\n\`\`\``;
  const { number } = await repository.api<{ number: number }>('POST', '/issues', { title: name, body });
  await delay(PAUSE_MS);
  const startedMs = performance.now();
  await repository.api('POST', `/issues/${number}/labels`, { labels: [label] });
  // `until` would ask again after any error, and hide a failed request.
  const ask = () =>
    repository.api('GET', `/pulls/${number + 1}`).catch((cause: unknown) => {
      return cause instanceof GiteaRefusal && cause.status === 404
        ? undefined
        : new Error('Gitea failed', { cause });
    });
  const pull = await until(ask, {
    timeoutMs: WAIT_MS_MAX,
    everyMs: ASK_EVERY_MS,
    describe: `the pull request for #${number}`,
  });
  const elapsedMs = performance.now() - startedMs;
  if (pull instanceof Error) throw pull;
  await repository.pullOf(number);
  return elapsedMs;
}

async function plainGit(repository: UserRepository, name: string): Promise<number> {
  const startedMs = performance.now();
  await repository.sh(`git clone -q ${repository.url} ../${name}; cd ../${name}
    echo 1 > plain.txt; git add -A; git commit -qm plain; git push -q origin HEAD:${name}`);
  await repository.api('POST', '/pulls', { title: name, head: name, base: 'main' });
  return performance.now() - startedMs;
}

export const labelToPullRequest: Row = {
  name: 'M7',
  subject: 'tasks',
  method: `${TASKS} tasks in \`whoosh up\`, one after another, with webhooks and the sandbox, and without a reviewer. The agent is a shell script that writes one file. After each task, plain git clones, commits and pushes, and \`POST /pulls\` follows.`,
  async measure() {
    await using whoosh = await startWorkingWhoosh(IN_SANDBOX);
    const repository = await (
      await UserRepository.create(whoosh, 'small', { 'README.md': 'Hello\n' })
    ).watch();
    const labels = await repository.api<{ id: number; name: string }[]>('GET', '/labels?limit=50');
    const label = labels.find(({ name }) => name === 'bzzz-task');
    if (label === undefined) throw new Error('WHOOSH has not created the label bzzz-task.');
    const [ours, plain] = [[], []] as [number[], number[]];
    for (let index = 0; index < TASKS; index += 1) {
      ours.push(await labelToPull(repository, label.id, `task-${index}`));
      plain.push(await plainGit(repository, `plain-${index}`));
    }
    const pulls = await repository.api<unknown[]>('GET', '/pulls?state=all&limit=50');
    return {
      lines: [
        {
          what: 'label → pull request, median',
          figure: median(ours),
          unit: 'ms',
          baseline: { what: 'plain git', figure: median(plain) },
          aim: { ratioMax: 2 },
        },
      ],
      figures: distribution(ours),
      baseline: distribution(plain),
      faults: faultsOf({ 'doubled pull requests': Math.max(0, pulls.length - 2 * TASKS) }),
    };
  },
};
