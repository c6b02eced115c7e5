/** The screenshots that the host takes itself. A failure is a part of the result, and never ends the round. */
import { join } from 'node:path';
import { type previews } from '@whoosh/contracts';
import { RestError } from '@whoosh/deployed-agent';
import { cropScreenshots, takePictures } from '@whoosh/verifier';
import { type Environment } from '@whoosh/workspace';
import { hasNoCode } from '@whoosh/workspace/domain';
import { openAssetProxy } from '../machine/open-isolation.ts';
import {
  choosePages,
  type Compared,
  describePreview,
  type Side,
  type StoredShot,
} from '../results/describe-preview.ts';
import { type ExecutorResult } from '../results/fit-submission.ts';
import { type Prepared } from '../round/prepare.ts';
import { type Round } from '../round/round.ts';

type Needs = Pick<Prepared, 'read' | 'pipeline' | 'workspace'>;

interface Wanted {
  readonly head: string;
  readonly base?: string;
  readonly pages?: readonly string[] | undefined;
  /** The rules are those of `head`, so only their environment may run it. */
  readonly environment?: Environment;
}

/** The pages of earlier rounds still belong to the change, so their screenshots are renewed. */
export function pagesOfChange({ task }: Round, { read }: Needs, named: readonly string[] = []): string[] {
  const earlier = task.rounds.findLast(({ preview }) => preview)?.preview?.pages ?? [];
  return read.file.preview ? [...named, ...earlier.map(({ path }) => path)] : [];
}

/** Returns undefined unless the change is finished, pushed and visible. */
export async function previewChange(
  round: Round,
  prepared: Prepared,
  { outcome, head }: ExecutorResult,
  named: Wanted['pages'],
): Promise<previews.Preview | undefined> {
  const pages = pagesOfChange(round, prepared, named);
  if (outcome !== 'done' || head === null || pages.length === 0) return undefined;
  return await takePreview(round, prepared, { head, base: await prepared.branch.origin(head), pages });
}

/** Returns undefined when `.whoosh.yaml` has no `preview`. Call it after the agent's last turn. */
export async function takePreview(
  round: Round,
  prepared: Needs,
  wanted: Wanted,
): Promise<previews.Preview | undefined> {
  const { git, isolation, signal, log } = round;
  const { read, pipeline } = prepared;
  const { environment } = wanted;
  const { preview } = read.file;
  if (preview === undefined || !round.task.takes_preview) return undefined;
  const named = wanted.pages?.length ? wanted.pages : (preview.pages ?? ['/']);
  const pages = choosePages(named);
  if (pages.length === 0) return describePreview(named, { commit: wanted.head, shots: [] });
  round.report({ state: 'executing', step: 'screenshots', notes: 'takes screenshots' });
  await using proxy = await openAssetProxy(round);

  const take = async (commit: string, side: previews.Picture['side']): Promise<Side> => {
    try {
      if (!isolation.ownNetwork)
        await Promise.all([round.endPrograms(), prepared.workspace.stopBackground()]);
      if (side === 'before' && hasNoCode(await git.repository.paths(commit)))
        return { commit, shots: [], problem: { text: 'It has no application yet.' } };
      // A change can bring the first manifest, and so the first install.
      const verifier =
        side === 'before' || environment ? pipeline.verifier : await pipeline.verifierForChange(commit, true);
      const options = {
        ...verifier.options,
        ...(environment && { environment }),
        folder: join(round.folder.path, 'preview'),
      };
      const label = side === 'before' ? 'for the screenshots of the base' : 'for the screenshots';
      const taken = await takePictures(options, { ...preview, commit, pages, label, proxy: proxy.url });
      return {
        ...taken,
        commit,
        shots: await Array.fromAsync(taken.shots, (shot) => upload(round, shot, side)),
      };
    } catch (cause) {
      if (signal.aborted) throw cause;
      log.warn({ err: cause, commit }, 'preview failed');
      return { commit, shots: [], problem: { text: cause instanceof Error ? cause.message : String(cause) } };
    }
  };
  return await round.timer.measure('checks', async () => {
    const head = await take(wanted.head, 'after');
    const base = wanted.base === undefined || head.problem ? undefined : await take(wanted.base, 'before');
    const compared = await Array.fromAsync(
      pages,
      async (path) => [path, await compare(round, path, head, base)] as const,
    );
    return describePreview(named, head, base, new Map(compared));
  });
}

/** Without its crops, a page is shown whole. */
async function compare(round: Round, path: string, head: Side, base: Side | undefined): Promise<Compared> {
  const [before = [], after = []] = [base, head].map((side) =>
    side?.shots.filter((shot) => shot.path === path && shot.id),
  );
  const { difference, crops } = await cropScreenshots(before, after);
  const store = (side: string, content: Uint8Array) =>
    round.uploadScreenshot(fileName(`${side}-crop`, path), content);
  try {
    const stored = await Array.fromAsync(crops, async ({ device, width, ...crop }) => ({
      device,
      width,
      ...(crop.before && { before: await store('before', crop.before) }),
      after: await store('after', crop.after),
    }));
    return { ...(difference && { difference }), ...(stored.length > 0 && { crops: stored }) };
  } catch (cause) {
    if (round.signal.aborted || !(cause instanceof RestError)) throw cause;
    round.log.warn({ err: cause, path }, 'cropped screenshot not stored');
    return { ...(difference && { difference }) };
  }
}

function fileName(kind: string, path: string): string {
  return kind + path.replaceAll(/\W+/g, '-').slice(0, 40);
}

async function upload(round: Round, shot: StoredShot, side: previews.Picture['side']): Promise<StoredShot> {
  const { content, path, device, status } = shot;
  // A new page has nothing to be compared with.
  if (content === undefined || (side === 'before' && status === 404)) return shot;
  try {
    return { ...shot, id: await round.uploadScreenshot(fileName(`${side}-${device}`, path), content) };
  } catch (cause) {
    if (round.signal.aborted || !(cause instanceof RestError)) throw cause;
    return { ...shot, failure: `A screenshot was not stored. ${cause.message}` };
  }
}
