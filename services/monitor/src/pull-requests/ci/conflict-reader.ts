import { ForgeError, type ForgeRepository, isUnavailableAfter, type PullRequest } from '@whoosh/forge';
import { BoundedMap, type Instant } from '@whoosh/stdx';
import { type Shared } from '../../tasks/shared.ts';
import { judgeMerge, type MergeState } from './domain/conflicts.ts';
import { Memo } from '../../base/memo.ts';

const PULL_REQUESTS_KEPT = 10_000;
/** Each file costs two requests. */
const FILES_COMPARED_MAX = 20;

type ConflictReaderDeps = Pick<Shared, 'forge' | 'clock' | 'log'>;

/** Tells whether a pull request can be merged. It asks the forge once per head and base. After a restart, the times begin again. */
export class ConflictReader {
  readonly #deps: ConflictReaderDeps;
  readonly #found = new Memo<string[] | undefined>(PULL_REQUESTS_KEPT);
  readonly #unchanged = new Memo<boolean>(PULL_REQUESTS_KEPT);
  /** What Gitea said last about each pull request, and since when. */
  readonly #said = new BoundedMap<string, { readonly text: string; readonly since: Instant }>(
    PULL_REQUESTS_KEPT,
  );

  constructor(deps: ConflictReaderDeps) {
    this.#deps = deps;
  }

  async read(remote: ForgeRepository, pull: PullRequest): Promise<MergeState> {
    const { url, headCommit: head, baseCommit: base, isMergeable } = pull;
    if (pull.state === 'closed' || base === '') return { state: 'clean', files: [] };
    const found = await this.#found.get([base, head], () => this.#merge(remote, base, head));
    const [text, now] = [`${base} ${head} ${isMergeable}`, this.#deps.clock.now()];
    const last = this.#said.get(url);
    const since = last?.text === text ? last.since : now;
    this.#said.renew(url, { text, since });
    return judgeMerge(isMergeable, found, now - since);
  }

  /** Whether two commits of the base have the same text in these files. Returns false when that is unknown. */
  async areUnchanged(
    { branches }: ForgeRepository,
    files: readonly string[],
    commits: readonly [string, string],
  ): Promise<boolean> {
    if (files.length === 0 || files.length > FILES_COMPARED_MAX) return false;
    try {
      return await this.#unchanged.get([...commits, ...files], async () => {
        for (const path of files) {
          const [before, now] = await Promise.all(commits.map((commit) => branches.findFile(path, commit)));
          if (before !== now) return false;
        }
        return true;
      });
    } catch (error) {
      if (!(error instanceof ForgeError) || (await isUnavailableAfter(this.#deps.forge, error))) throw error;
      return false;
    }
  }

  /** A folder that Gitea cannot list must not stop the pull request. Gitea's own verdict remains then. */
  async #merge({ conflicts }: ForgeRepository, base: string, head: string): Promise<string[] | undefined> {
    const { forge, log } = this.#deps;
    try {
      return await conflicts.list(base, head);
    } catch (error) {
      if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
      log.warn({ err: error, base, head }, 'commits not compared, relying on gitea');
      return undefined;
    }
  }
}
