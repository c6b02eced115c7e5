/** What people have done to one pull request, and the acts that they can do next. The model knows nothing of how the monitor decides. */
import { type MergeStyle } from '@whoosh/forge';
import { type GiteaPull } from '@whoosh/testkit';
import { type IntakeEnvironment, REPO } from './running-monitor.ts';
import { type QueuedPull, type RunningQueue } from './running-queue.ts';

const MAINTAINERS = ['dev', 'kim'];
const STYLES: readonly MergeStyle[] = ['merge', 'squash', 'rebase', 'rebase-merge', 'fast-forward-only'];

export interface Base {
  name: string;
  /** Undefined without a protection. */
  approvals?: number;
  /** The last commit that a person has pushed to it. */
  pushed?: string;
}

/** It outlasts the pull requests. */
export interface World {
  readonly on: IntakeEnvironment;
  readonly queue: RunningQueue;
  readonly bases: readonly [Base, Base];
  style: MergeStyle;
  /** The runs on later heads wait while it is set. */
  gate: PromiseWithResolvers<void> | undefined;
  pick<T>(items: readonly T[]): T;
  newFile(): Record<string, string>;
}

export interface Model {
  readonly pull: QueuedPull;
  base: Base;
  /** The present name of its branch. */
  branch: string;
  /** The files that its own commits add, and those that its agent has submitted last. */
  own: Set<string>;
  submitted: Set<string>;
  /** The last verdict of each maintainer. An approval is about these own files and this base. */
  readonly verdicts: Map<
    string,
    { readonly id: number; readonly approves?: { own: Set<string>; base: Base } }
  >;
  /** What a person has written. With a prefix, it is that person's mark. */
  title?: string;
  body?: string;
  isClosed: boolean;
  isStopped: boolean;
  isInRound: boolean;
  /** A person has said something that no round has ended with. */
  isAsked: boolean;
}

export const PREFIX = /^(WIP:|\[WIP\]) /;

/** Returns false when it is not possible now. */
type Act = (world: World, model: Model, present: GiteaPull) => Promise<unknown>;

const ofBranch: Record<string, Act> = {
  async push({ on, newFile }, model) {
    const files = newFile();
    await on.dev.commit(REPO, { branch: model.branch, files });
    model.own = model.own.union(new Set(Object.keys(files)));
  },
  async 'drop a commit'({ on, queue }, model, { head }) {
    const [parent = ''] = await queue.parents(head.sha);
    const own = model.own.intersection(await queue.files(parent));
    if (own.size === 0) return false;
    model.own = own;
    return on.dev.forcePush(REPO, model.branch, parent);
  },
  async 'rename the branch'({ on }, model) {
    const name = model.branch === model.pull.branch ? `renamed-${model.pull.number}` : model.pull.branch;
    await on.dev.renameBranch(REPO, model.branch, name);
    model.branch = name;
  },
  async 'delete the branch'({ on }, model) {
    model.isClosed = true;
    await on.dev.deleteBranch(REPO, model.branch);
    await on.dev.editIssue(REPO, model.pull.number, { state: 'closed' });
  },
};

const retitle = ({ on }: World, model: Model, title: string) =>
  on.dev.editIssue(REPO, model.pull.number, { title: (model.title = title) });

const ofPull: Record<string, Act> = {
  async retarget({ on, bases }, model) {
    model.base = bases[0] === model.base ? bases[1] : bases[0];
    await on.dev.changeBase(REPO, model.pull.number, model.base.name);
  },
  'mark as draft': async (world, model, { title }) =>
    !title.startsWith('[WIP]') && retitle(world, model, `[WIP] ${title.replace(PREFIX, '')}`),
  'mark as ready': async (world, model, { title, draft }) =>
    draft && retitle(world, model, title.replace(PREFIX, '')),
  'edit the title': (world, model, { title }) => retitle(world, model, `${title}!`),
  'edit the text': ({ on }, model) =>
    on.dev.editIssue(REPO, model.pull.number, { body: (model.body = `${model.body ?? 'Mine'}!`) }),
  approve: (world, model) => approve(world, model, world.pick(MAINTAINERS)),
  async 'approve all'(world, model) {
    for (const login of MAINTAINERS) await approve(world, model, login);
  },
  async 'request changes'({ on, pick }, model) {
    const login = pick(MAINTAINERS);
    const { id } = await on.forge
      .as(login)
      .review(REPO, model.pull.number, { event: 'REQUEST_CHANGES', body: 'No.' });
    model.verdicts.set(login, { id });
  },
  async dismiss({ on, pick }, { verdicts, pull }) {
    if (verdicts.size === 0) return false;
    const [login, { id }] = pick([...verdicts]);
    verdicts.delete(login);
    return on.admin.dismissReview(REPO, pull.number, id);
  },
  async comment({ on }, model) {
    model.isAsked = true;
    await on.dev.comment(REPO, model.pull.number, '@whoosh Vielen Dank!');
  },
  async close({ on }, model) {
    model.isClosed = true;
    await on.dev.editIssue(REPO, model.pull.number, { state: 'closed' });
  },
  async 'stop the task'({ on, pick }, model) {
    const issue = model.pull.task.number!;
    model.isStopped = true;
    await (pick([true, false])
      ? on.dev.removeLabel(REPO, issue, 'bzzz-task')
      : on.dev.editIssue(REPO, issue, { state: 'closed' }));
  },
};

const ofRepository: Record<string, Act> = {
  async 'push to the base'({ on, newFile }, { base }) {
    base.pushed = await on.dev.commit(REPO, { branch: base.name, files: newFile() });
  },
  async 'drop a commit of the base'({ on, queue }, { base }) {
    if (base.approvals !== undefined || base.pushed !== (await on.dev.tipOf(REPO, base.name))) return false;
    return on.dev.forcePush(REPO, base.name, (await queue.parents(base.pushed!))[0]!);
  },
  async 'rename the base'({ on }, { base }) {
    await on.admin.renameBranch(REPO, base.name, `${base.name}x`);
    base.name += 'x';
  },
  async protect({ on, pick }, { base }) {
    base.approvals = pick([0, 1, 2]);
    await on.admin.protect(REPO, base.name, { enable_push: true, required_approvals: base.approvals });
  },
  'change the style': (world) => world.on.admin.allowOnly(REPO, (world.style = world.pick(STYLES))),
};

const ofAgents: Record<string, Act> = {
  async 'end the round'({ queue, pick, newFile }, model) {
    if (!model.isInRound) return false;
    const hasBranch = (await queue.files(model.pull.branch)).size > 0;
    const files = hasBranch && pick([true, false]) ? newFile() : undefined;
    await queue.endRound(model.pull, files);
    model.own = model.own.union(new Set(Object.keys(files ?? {})));
    if (hasBranch) model.submitted = model.own;
    [model.isInRound, model.isAsked] = [false, false];
    return true;
  },
  async 'end the runs'(world) {
    world.gate?.resolve();
    world.gate = undefined;
  },
};

async function approve({ queue }: World, model: Model, login: string): Promise<void> {
  const { id } = await queue.approve(model.pull, login);
  model.verdicts.set(login, { id, approves: { own: model.own, base: model.base } });
}

export async function reopen({ on }: World, model: Model, { head }: GiteaPull): Promise<void> {
  if ((await on.dev.tipOf(REPO, model.branch)) === undefined)
    await on.dev.forcePush(REPO, model.branch, head.sha);
  await on.dev.editIssue(REPO, model.pull.number, { state: 'open' });
  model.isClosed = false;
}

export const ACTS: Readonly<Record<string, Act>> = {
  ...ofBranch,
  ...ofPull,
  ...ofRepository,
  ...ofAgents,
  reopen,
};

/** The acts to choose from. Those that let the work go on come more often, so that the queue gets its turn. */
export function possibleActs({ isClosed }: Model): string[] {
  if (isClosed) return ['reopen', 'reopen', 'push to the base', 'change the style'];
  const often = ['approve', 'approve', 'end the round', 'end the round', 'end the runs', 'mark as ready'];
  return [...Object.keys(ACTS).filter((name) => name !== 'reopen'), ...often, ...often];
}
