/**
 * The source for the red pull requests of bots such as Renovate. A repair is an ordinary task, whose own branch begins at the commit of the bot.
 * WHOOSH never writes to the pull request of the bot. So no auto-merge takes a repair, no rebase drops it, and the bot has nothing to react to.
 */
import { type CheckList, type PullRequest } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { ciState, isRepairedInCi } from '../domain/red-branch.ts';
import { ended, type Run } from '../domain/run.ts';
import { type SourceWork } from '../source-work.ts';
import { greenUpdateText, releaseNotes, updateIssue, updateOrder } from './domain/update-text.ts';
import { afterUpdateCheck, isKnownUpdate, nextLook, updateOf } from './domain/update.ts';
import { checkPull, findUnchanged, type Next, type Seen, watchPulls } from './watch-pulls.ts';

const JOBS_MAX = 20;

export async function followUpdates(work: SourceWork): Promise<Instant | undefined> {
  for (const run of work.runs.filter(({ isStanding, result }) => isStanding && result === 'merged'))
    await work.change(run, { isStanding: false });
  const steps = [
    ['checking', takeResults],
    ['announcing', admit],
    ['starting', startRepair],
  ] as const;
  return await watchPulls(work, { steps, look });
}

async function look(work: SourceWork, seen: Seen): Promise<Next> {
  const { deps, repository, remote, rules } = work.place;
  const { pull } = seen;
  const { number, headCommit: commit } = pull;
  const isBot = rules?.failed_updates.some(
    (login) => login.toLowerCase() === pull.author?.login.toLowerCase(),
  );
  if (isBot !== true || pull.headRepository !== repository.giteaId) return 'done';
  const ci = await remote.ci.listChecks(commit);
  const state = ciState(ci);
  // People also close the pull request of the bot in favour of the repair.
  if (pull.state === 'closed' && !pull.isMerged) return 'done';
  if (state === 'green') await closeNeedless(work, pull, ci);
  if (pull.isMerged) return 'done';
  const needsCheck = state === 'red' || (state === 'none' && rules?.check_heads === true);
  // The bot rebases a pull request with a conflict.
  if (!needsCheck || pull.isMergeable === false) return nextLook(seen.since, deps.clock.now());
  const update = updateOf(pull, await remote.pulls.getDiff(number));
  if (isKnownUpdate(work.runs, number, update) || (await hasOtherAuthor(work, number))) return 'done';
  const failed = ci.checks.filter((check) => check.state === 'failed').slice(0, JOBS_MAX);
  const jobs = failed.map(({ name, url }) => ({ name, url }));
  await checkPull(work, seen, { pull: { number, commit, isTrusted: true }, update, jobs });
  return 'done';
}

/** Then a person works on it. */
async function hasOtherAuthor({ place }: SourceWork, number: number): Promise<boolean> {
  const commits = (await place.remote.pulls.listCommits(number)).filter(({ parents }) => parents.length < 2);
  return new Set(commits.map(({ author }) => author)).size > 1;
}

async function closeNeedless(work: SourceWork, { number }: PullRequest, ci: CheckList): Promise<void> {
  for (const run of work.runs.filter(({ isStanding, facts }) => isStanding && facts.pull?.number === number))
    if (isRepairedInCi(run, ci)) await work.closeRepaired(run, (open) => greenUpdateText(number, open));
}

async function takeResults(work: SourceWork, run: Run): Promise<void> {
  const check = await work.findEndedCheck(run);
  if (check !== undefined) await work.change(run, afterUpdateCheck(run, check));
}

/** An issue is opened only when its agent can start. Until then, the bot can replace its commit. */
async function admit(work: SourceWork, run: Run): Promise<void> {
  if ((await findUnchanged(work, run)) === undefined) return await work.change(run, ended('outdated'));
  if (!(await work.mayStartAgent())) return;
  await work.change(run, { step: 'starting', isStanding: true });
  await startRepair(work, work.runs.find(({ id }) => id === run.id) ?? run);
}

async function startRepair(work: SourceWork, run: Run): Promise<void> {
  const { remote } = work.place;
  const { number = 0, commit = '' } = run.facts.pull ?? {};
  const pull = await remote.pulls.find(number);
  if (pull === undefined) return await work.change(run, ended('outdated'));
  const ref = pull.baseBranch === (await remote.get()).defaultBranch ? '' : pull.baseBranch;
  const text = () => Promise.resolve(updateIssue(run));
  const own = await work.ensureIssue(run.id, run.createdAt, text, ref);
  const [issue, before] = [await remote.issues.find(own), await work.findTask(own)];
  // A person can have closed it, or started work on it.
  if (issue?.state !== 'open' || before?.work != null)
    return await work.change(run, ended('stopped', { issue: own }));
  const { failing } = run.facts;
  const update = { number, commit, notes: releaseNotes(pull.body) };
  await work.startTask(
    run,
    { issue, before },
    { order: updateOrder(issue.body), update, ...(failing && { failing }) },
  );
}
