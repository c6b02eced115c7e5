/** Reads a change from git, and writes the commits that the proof runs. */
import { SOURCES } from '../checks/domain/report-queries.ts';
import { type CommitRun } from '../checks/types.ts';
import { type FileChange, GONE, isFile, isGone, type Entry } from '../git/domain/diff.ts';
import { type Repository } from '../git/repository.ts';
import { testScripts } from './domain/change/build-files.ts';
import { type Change, divideChange, WHOLE } from './domain/change/change.ts';
import { type ChangedFile } from './domain/change/changed-file.ts';
import { importNameOf, isShipped, mayBeShipped } from './domain/change/shipped-files.ts';
import { isNameOf } from './domain/runs/reported-tests.ts';

/** A larger file is compared only by its id. */
const FILE_BYTES_MAX = 1024 * 1024;

const SEARCHED_FILES_MAX = 50;
const IMPORTERS = [
  '*package.json',
  '*.[jt]s',
  '*.[cm][jt]s',
  '*.[jt]sx',
  '*.py',
  '*.go',
  '*.rs',
  '*.rb',
  '*.[ch]',
  '*.[ch]pp',
  '*.cc',
];

export interface Commits {
  readonly base: string;
  readonly head: string;
}

export async function readChange(
  repository: Repository,
  { base, head }: Commits,
  checks: {
    readonly lines: readonly string[];
    readonly areNew: boolean;
    /** Their run with the change. */
    readonly head?: CommitRun | undefined;
  },
): Promise<Change> {
  const changes = await repository.changes(base, head);
  const ids = changes.flatMap(({ before, after }) => [before, after].filter(isFile).map(({ id }) => id));
  const sizes = await repository.known.ask('sizes', ids, () =>
    repository.run(['cat-file', '--batch-check=%(objectname) %(objectsize)'], {
      input: ids.map((id) => `${id}\n`).join(''),
    }),
  );
  const small = new Set(
    sizes
      .split('\n')
      .map((line) => line.split(' '))
      .flatMap(([id, size]) => (Number(size) <= FILE_BYTES_MAX ? [id] : [])),
  );
  const read = async (entry: Entry): Promise<string | undefined> => {
    if (isGone(entry)) return undefined;
    return small.has(entry.id) ? await repository.readBlob(entry.id) : '\0';
  };
  const files: ChangedFile[] = [];
  for (const change of changes) {
    const { path } = change;
    const [before, after] = await Promise.all([read(change.before), read(change.after)]);
    const idOf = (entry: Entry) => (isGone(entry) ? undefined : entry.id);
    const isOpaque = before?.includes('\0') || after?.includes('\0');
    files.push(
      isOpaque
        ? { path, before: idOf(change.before), after: idOf(change.after), isOpaque }
        : { path, before, after },
    );
  }
  const lines = checks.lines.join('\n');
  const scripts = /\b(?:npm|pnpm|yarn|bun)\b/.test(lines)
    ? testScripts(await repository.read(head, 'package.json'), lines).values()
    : [];
  const makefile = /\bmake\b/.test(lines)
    ? await repository.readFirst(head, ['GNUmakefile', 'Makefile', 'makefile'])
    : '';
  const passed = [...(checks.head?.outcomes.values() ?? [])].flatMap((outcome) =>
    SOURCES.flatMap((source) => outcome[source]?.names ?? []),
  );
  return divideChange(files, {
    commands: [lines, ...scripts, makefile].join('\n'),
    areNew: checks.areNew,
    shipped: await findShipped(repository, head, files),
    hasRun: (test) => passed.some((name) => isNameOf(name, test)),
  });
}

async function findShipped(
  repository: Repository,
  head: string,
  files: readonly ChangedFile[],
): Promise<string[]> {
  const paths = files
    .filter(mayBeShipped)
    .map(({ path }) => path)
    .slice(0, SEARCHED_FILES_MAX);
  if (paths.length === 0) return [];
  const words = paths.flatMap((path) => ['-e', importNameOf(path)]);
  // It fails when it finds nothing.
  const found = await repository.run(['grep', '-IFwz', ...words, head, '--', ...IMPORTERS]).catch(() => '');
  const references = found.split('\n').map((each) => {
    const [place = '', line = ''] = each.split('\0');
    return { path: place.slice(head.length + 1), line };
  });
  return paths.filter((path) =>
    isShipped(
      path,
      references.filter(({ line }) => line.includes(importNameOf(path))),
    ),
  );
}

/** A commit on the base with these files. It is never pushed. Returns `head` when it has the same files. */
export async function commitEdits(
  repository: Repository,
  { base, head }: Commits,
  edits: Change['edits'],
): Promise<string> {
  const changes: FileChange[] = [];
  for (const change of await repository.changes(base, head)) {
    const edit = edits.get(change.path);
    if (edit === undefined) continue;
    const mode = change.after.mode === GONE.mode ? change.before.mode : change.after.mode;
    const after =
      edit === WHOLE
        ? change.after
        : { mode, id: await repository.line(['hash-object', '-w', '--stdin'], { input: edit }) };
    changes.push({ ...change, after });
  }
  const tree = await repository.apply(base, changes);
  if (tree === (await repository.treeOf(head))) return head;
  // The same edits give the same commit, so that a run that has begun early is found.
  return await repository.known.ask('edited', [tree, base], () =>
    repository.line(['commit-tree', tree, '-p', base], { input: 'Only the tests of the change' }),
  );
}
