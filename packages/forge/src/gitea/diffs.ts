/** Gitea's API has a diff for a pull request, but none between two commits. That one is made from trees and blobs. */
import { taskDetails } from '@whoosh/contracts';
import * as z from 'zod';
import { type Diffs, type PullRequests } from '../forge.ts';
import { type Diff } from '../model.ts';
import { Text } from './documents.ts';
import { compareVersions, cutFile, modeChange, parseGitDiff, withHunks } from './domain/diffs.ts';
import { type RepositoryScope } from './scope.ts';
import { readBlob, readTree, type TreeEntry } from './trees.ts';

/** Each folder and each file costs two requests. */
const FOLDERS_MAX = 60;
const FILES_READ_MAX = 60;

const STATUSES = ['added', 'deleted', 'renamed', 'copied', 'modified'] as const;
const FileDocument = z
  .object({
    filename: z.string(),
    previous_filename: Text,
    status: z.enum(STATUSES).catch('modified'),
    additions: z.number().catch(0),
    deletions: z.number().catch(0),
  })
  .transform(({ filename: path, previous_filename: old, status, ...counts }) => ({
    ...cutFile({ path, status, ...(old && old !== path && { old_path: old }) }),
    ...counts,
  }));

interface Change {
  readonly path: string;
  readonly oldPath?: string;
  readonly before: TreeEntry | undefined;
  readonly after: TreeEntry | undefined;
}

export class GiteaDiffs implements Diffs {
  readonly #scope: RepositoryScope;
  readonly #pulls: Pick<PullRequests, 'getDiff'>;

  constructor(scope: RepositoryScope, pulls: Pick<PullRequests, 'getDiff'>) {
    this.#scope = scope;
    this.#pulls = pulls;
  }

  async getOfPull(number: number): Promise<Diff> {
    const text = await this.#pulls.getDiff(number);
    if (text !== undefined) return { files: parseGitDiff(text), hasAllFiles: true };
    const { api } = this.#scope;
    const path = await this.#scope.path(`pulls/${number}/files`);
    const files: taskDetails.DiffFile[] = [];
    for await (const { entries } of api.pages(path)) {
      files.push(...api.readable(path, entries, FileDocument));
      if (files.length > taskDetails.DIFF_FILES_MAX) return { files, hasAllFiles: false };
    }
    return { files, hasAllFiles: true };
  }

  async getBetween(base: string, head: string): Promise<Diff> {
    const root = (sha: string): TreeEntry => ({ path: '', type: 'tree', mode: '', sha });
    let folders: Change[] = [{ path: '', before: root(base), after: root(head) }];
    const changes: Change[] = [];
    let [opened, hasAllFiles] = [0, true];
    while (folders.length > 0) {
      const next = folders.slice(0, FOLDERS_MAX - opened);
      opened += next.length;
      const found = await Promise.all(next.map((folder) => this.#open(folder)));
      hasAllFiles &&= next.length === folders.length && !found.includes(undefined);
      const entries = found.flatMap((each) => each ?? []);
      folders = entries.flatMap((entry) => partOf(entry, true));
      changes.push(...entries.flatMap((entry) => partOf(entry, false)));
    }
    const sorted = withRenames(changes).toSorted((a, b) => (a.path < b.path ? -1 : 1));
    const files = await Promise.all(sorted.map((each, index) => this.#compare(each, index < FILES_READ_MAX)));
    return { files, hasAllFiles };
  }

  /** The entries that differ. Undefined when the folder has too many. */
  async #open(folder: Change): Promise<Change[] | undefined> {
    const [before, after] = await Promise.all(
      [folder.before, folder.after].map(async (entry) =>
        entry ? readTree(this.#scope, entry.sha) : new Map<string, TreeEntry>(),
      ),
    );
    if (!before || !after) return undefined;
    return [...new Set([...before.keys(), ...after.keys()])]
      .map((name) => ({
        path: folder.path === '' ? name : `${folder.path}/${name}`,
        before: before.get(name),
        after: after.get(name),
      }))
      .filter((each) => each.before?.sha !== each.after?.sha || each.before?.mode !== each.after?.mode);
  }

  async #compare({ path, oldPath, before, after }: Change, mayRead: boolean): Promise<taskDetails.DiffFile> {
    const name = {
      path,
      status: oldPath ? 'renamed' : !before ? 'added' : after ? 'modified' : 'deleted',
      ...(oldPath && { old_path: oldPath }),
      ...modeChange(before?.mode, after?.mode),
    } as const;
    if (before?.sha === after?.sha) return withHunks(name, []);
    if (!mayRead) return cutFile(name);
    const [old, present] = await Promise.all([this.#read(before), this.#read(after)]);
    return compareVersions(name, old, present);
  }

  async #read(entry: TreeEntry | undefined): Promise<Buffer | undefined> {
    if (entry === undefined) return Buffer.alloc(0);
    // Git shows a submodule in the same way.
    if (entry.type === 'commit') return Buffer.from(`Subproject commit ${entry.sha}\n`);
    return readBlob(this.#scope, entry.sha);
  }
}

/** A file can replace a folder of the same name, so a change can have both parts. */
function partOf({ path, ...sides }: Change, isFolder: boolean): Change[] {
  const [before, after] = [sides.before, sides.after].map((entry) =>
    (entry?.type === 'tree') === isFolder ? entry : undefined,
  );
  return before || after ? [{ path, before, after }] : [];
}

/** Finds only the files that were moved without a change. */
function withRenames(changes: readonly Change[]): Change[] {
  const deleted = Map.groupBy(
    changes.filter(({ after }) => after === undefined),
    ({ before }) => before?.sha,
  );
  const kept = changes
    .filter(({ after }) => after !== undefined)
    .map((change) => {
      const old = change.before === undefined ? deleted.get(change.after?.sha)?.shift() : undefined;
      return old ? { ...change, oldPath: old.path, before: old.before } : change;
    });
  return [...kept, ...[...deleted.values()].flat()];
}
