/**
 * The source for the red pull requests of bots such as Renovate. A repair is an ordinary task, whose own branch begins at the commit of the bot.
 * WHOOSH never writes to the pull request of the bot. So no auto-merge takes a repair, no rebase drops it, and the bot has nothing to react to.
 */
import { type upkeep } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import {
  areRepaired,
  ciState,
  failedJobs,
  knownFailures,
  nextLook,
  passesInCi,
} from '../domain/red-branch.ts';
import { ended, type Run, type RunChange } from '../domain/run.ts';
import { type SourceWork } from '../source-work.ts';
import {
  CONFLICT_REASON,
  FORK_REASON,
  greenUpdateText,
  personReason,
  releaseNotes,
  updateIssue,
  updateOrder,
} from './domain/update-text.ts';
import {
  afterUpdateCheck,
  findCommitOfPerson,
  isKnownUpdate,
  isNamedBot,
  updateOf,
} from './domain/update.ts';
import * as pullStore from './pull-store.ts';
import { checkPull, findUnchanged, type Next, type Seen, watchPulls } from './watch-pulls.ts';

/** The forge also calls a pull request not mergeable while it looks for conflicts. */
const CONFLICT_SEARCH_MS = 30_000;
/** An update that has waited longer for its agent is checked again before an issue blames it. */
const RESULT_AGE_MS_MAX = 60 * 60_000;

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
  if (rules === null || !isNamedBot(rules.failed_updates, pull.author?.login ?? '')) return 'done';
  // People also close the pull request of the bot in favour of the repair.
  if (pull.state === 'closed' && !pull.isMerged) return 'done';
  const ci = await remote.ci.listChecks(commit);
  const [state, now] = [ciState(ci), deps.clock.now()];
  const watched = { number, commit, isTrusted: pull.headRepository === repository.giteaId };
  const standing = findStanding(work, number);
  if (standing?.facts.update !== undefined && state !== 'red') {
    if (state !== 'green' && !passesInCi(standing, ci) && !rules.check_heads)
      return nextLook(seen.since, now);
    const breakage = { known: knownFailures([standing]), is_red_in_ci: false };
    return await checkPull(
      work,
      seen,
      { pull: watched, update: standing.facts.update, isRecheck: true },
      { breakage },
    );
  }
  if (pull.isMerged || standing !== undefined) return 'done';
  if (state !== 'red' && !rules.check_heads) return nextLook(seen.since, now);
  const leave = async (key: string, reason: string): Promise<'done'> => {
    const facts = { pull: watched, update: updateOf(pull, undefined), reason };
    await work.add({ cause: `${seen.cause} ${key}`, step: 'ended', result: 'stopped', facts });
    return 'done';
  };
  if (!watched.isTrusted) return await leave('fork', FORK_REASON);
  if (pull.isMergeable === false) {
    if (now - seen.since >= CONFLICT_SEARCH_MS) await leave('conflict', CONFLICT_REASON);
    return nextLook(seen.since, now);
  }
  const update = updateOf(pull, await remote.pulls.getDiff(number));
  if (isKnownUpdate(work.runs, number, update)) return 'done';
  const ofPerson = findCommitOfPerson(await remote.pulls.listCommits(number), rules.failed_updates);
  if (ofPerson !== undefined) return await leave('person', personReason(ofPerson));
  return await checkPull(work, seen, { pull: watched, update, jobs: failedJobs(ci) });
}

function findStanding({ runs }: SourceWork, number: number): Run | undefined {
  return runs.find(({ isStanding, facts }) => isStanding && facts.pull?.number === number);
}

async function takeResults(work: SourceWork, run: Run): Promise<void> {
  const check = await work.findEndedCheck(run);
  if (check === undefined) return;
  if (run.facts.isOutdated) return await work.change(run, ended('outdated'));
  const found = check.report?.breakage;
  await work.change(run, found ? await closeIfRepaired(work, run, found) : afterUpdateCheck(run, check));
}

/** Returns how the run ends that has found this. */
async function closeIfRepaired(work: SourceWork, { facts }: Run, found: upkeep.Breakage): Promise<RunChange> {
  const number = facts.pull?.number ?? 0;
  const standing = findStanding(work, number);
  if (standing === undefined) return ended('outdated');
  if (found.verdict !== 'passed' || !areRepaired(knownFailures([standing]), found))
    return ended('reported', { reason: found.note });
  await work.closeRepaired(standing, (open) => greenUpdateText(number, found.removed ?? [], open));
  return ended('passed');
}

/** An issue is opened only when its agent can start. Until then, the bot can replace its commit. */
async function admit(work: SourceWork, run: Run): Promise<void> {
  const { db, clock } = work.place.deps;
  const pull = await findUnchanged(work, run);
  if (pull === undefined) return await work.change(run, ended('outdated'));
  if (!(await work.mayStartAgent())) return;
  if (clock.now() - (run.facts.checkedAt ?? run.createdAt) > RESULT_AGE_MS_MAX) {
    await pullStore.addFacts(db, work.source, pull.number, { isWithdrawn: true });
    await pullStore.changed(db, work.source.repositoryId, [pull.number], clock.now());
    return await work.change(run, ended('outdated'));
  }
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
