/** Finds the pull requests whose results no longer count. It runs no code, so it waits neither for a free place nor for the end of a pause. */
import { type PullRequest } from '@whoosh/forge';
import { readEnvironment } from '../../tasks/environments/read-environment.ts';
import { type SourceWork } from '../source-work.ts';
import { type ChangedInput, findChangedInput, type Inputs } from './domain/inputs.ts';
import * as store from './pull-store.ts';

export interface Outdated {
  readonly pull: PullRequest;
  readonly changed: ChangedInput;
  readonly before: Inputs;
}

/** Takes back what the pull request shows. It is repeated after a crash. */
export type Withdraw = (work: SourceWork, outdated: Outdated) => Promise<void>;

/** @param known saves the search for the merge base while both commits are the same */
export async function readInputs({ place }: SourceWork, pull: PullRequest, known?: Inputs): Promise<Inputs> {
  const { deps, remote, repository } = place;
  const { headCommit: head, baseBranch, baseCommit: baseTip } = pull;
  if (baseTip === '') return { head, baseBranch, baseTip, mergeBase: undefined, environment: '' };
  const isKnown = known?.head === head && known.baseTip === baseTip;
  const mergeBase = isKnown ? known.mergeBase : await remote.conflicts.findMergeBase(baseTip, head);
  return {
    head,
    baseBranch,
    baseTip,
    mergeBase,
    environment: await readEnvironment(deps.db, remote, repository.id, baseTip),
  };
}

/** Makes these pull requests due again. Returns the errors of single ones, by their numbers. */
export async function withdrawOutdated(work: SourceWork, withdraw?: Withdraw): Promise<Map<number, unknown>> {
  const { deps, remote, repository } = work.place;
  const bases = new Map<string, Promise<Pick<Inputs, 'baseTip' | 'environment'>>>();
  const readBase = async (branch: string) => {
    const baseTip = (await remote.branches.findCommit(branch)) ?? '';
    return {
      baseTip,
      environment: baseTip && (await readEnvironment(deps.db, remote, repository.id, baseTip)),
    };
  };
  const mayHaveChanged = async ({ number, dueAt, facts: { inputs, done, isWithdrawn } }: store.PullRow) => {
    const runs = work.runs.filter(({ facts }) => facts.pull?.number === number && facts.pull.commit === done);
    // An earlier release has stored no inputs. Its results get the present ones.
    if (inputs === undefined) return isWithdrawn !== true && runs.length > 0;
    if (dueAt !== null || runs.some(({ step }) => step !== 'working' && step !== 'ended')) return true;
    const { baseTip, environment } = await bases.getOrInsertComputed(inputs.baseBranch, readBase);
    return baseTip !== inputs.baseTip || environment !== inputs.environment;
  };
  const errors = new Map<number, unknown>();
  for (const row of await store.list(deps.db, work.source)) {
    try {
      if (await mayHaveChanged(row)) await compareInputs(work, row, withdraw);
    } catch (error) {
      errors.set(row.number, error);
    }
  }
  return errors;
}

async function compareInputs(
  work: SourceWork,
  row: store.PullRow,
  withdraw: Withdraw | undefined,
): Promise<void> {
  const { deps, remote } = work.place;
  const { number, facts } = row;
  const save = (patch: store.PullFacts, dueAt: store.PullRow['dueAt']) =>
    store.save(deps.db, work.source, { ...row, facts: { ...facts, ...patch }, dueAt });
  const pull = await remote.pulls.find(number);
  if (pull?.state !== 'open') return await save({}, deps.clock.now());
  const inputs = await readInputs(work, pull, facts.inputs);
  const before = facts.inputs ?? { ...inputs, head: facts.done ?? '' };
  const changed = findChangedInput(before, inputs);
  if (changed === undefined) return await save({ inputs }, facts.isWithdrawn ? row.dueAt : null);
  const open = work.runs.filter(
    (run) => (run.step !== 'ended' || run.facts.search) && run.facts.pull?.number === number,
  );
  const isInReview = open.some(({ step }) => step === 'working');
  for (const run of open) await work.change(run, { facts: { isOutdated: true } });
  await withdraw?.(work, { pull, changed, before });
  // A new head has had no statement yet. Otherwise the next change must be found while the renewal waits.
  const kept =
    changed === 'head' ? { inputs: undefined, statuses: undefined, hasNewBase: undefined } : { inputs };
  await save(
    { ...kept, isWithdrawn: true, ...(changed === 'base' && isInReview && { hasNewBase: true }) },
    deps.clock.now(),
  );
}
