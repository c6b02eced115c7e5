/** Measures which lines of some files one check runs. Whatever fails here only leaves files unseen. */
import { join } from 'node:path';
import {
  type Collection,
  type FileCoverage,
  isCoverageReport,
  type Measurement,
  readCoverageReports,
  withoutMisses,
} from '@whoosh/ecosystems/coverage';
import { type Check } from '@whoosh/environment-plan';
import { decodeFile } from '@whoosh/stdx';
import {
  type EnvironmentOptions,
  findProgram,
  readGit,
  type ReusableCheckout,
  type Workspace,
} from '@whoosh/workspace';
import { type Files, staysInside } from '@whoosh/workspace/isolation';
import { type Outcome } from '../domain/outcome.ts';
import { isStaticCheck } from '../domain/static-checks.ts';
import { watchReports } from '../report-files.ts';
import { provideDownload } from './download.ts';

const SOURCES_MAX = 500;
const SOURCE_BYTES_MAX = 1024 * 1024;
const DATA_FILES_MAX = 10_000;
const DATA_BYTES_MAX = 128 * 1024 * 1024;
const FILL_TIMEOUT_MS = 60_000;

type Command = Pick<Measurement, 'line' | 'variables'>;

export interface MeasuredCommand extends Command {
  readonly cleanOutput: (output: string) => string;
  readonly finish: (outcome: Outcome) => Promise<Pick<Outcome, 'coverage' | 'isInstrumented'>>;
}

export async function measureCheck(
  options: EnvironmentOptions,
  { workspace, home }: ReusableCheckout,
  check: Check,
  paths: readonly string[],
  { line, variables }: Command,
): Promise<MeasuredCommand> {
  const { checkout, isolation } = workspace;
  const { files } = isolation;
  const warn = (err: unknown): void => options.log.warn({ err, check: check.name }, 'coverage not measured');
  const patterns = [...(check.coverage ?? []), ...check.reports];
  const isWanted = check.coverage !== undefined || !isStaticCheck(check);
  const common = {
    checkout: isolation.sandboxOf(checkout).translate(checkout),
    sources: await readTexts(files, checkout, isWanted ? paths : []),
    hasProgram: (name: string) => findProgram(name, workspace.variables['PATH']) !== undefined,
    tracked: isWanted ? (await readGit(workspace, ['ls-files', '-z']).catch(() => '')).split('\0') : [],
  };
  const readReports = await watchReports(files, checkout, patterns, []);
  const readMatches = async (root: string, globs: readonly string[] = []) =>
    await readTexts(files, root, await files.glob(root, globs));
  const { checks } = options.plan;
  const laterLines = checks
    .slice(checks.indexOf(check) + 1)
    .flatMap((later) => (isStaticCheck(later) ? [] : later.run));
  const collections = new Map<string, Collection>();
  // The collectors are loaded late, because they contain a parser, which most processes never need.
  const { COLLECTORS } = await import('@whoosh/ecosystems/collectors');
  for (const { name, measures, inputs, prepare } of COLLECTORS) {
    const sources = new Map(common.sources.entries().filter(([path]) => measures.test(path)));
    if (sources.size === 0) continue;
    const folder = join(home, '.whoosh-coverage', name);
    try {
      const wanted = inputs?.(common.tracked);
      const collection = prepare({
        ...common,
        inputs: {
          checkout: await readMatches(checkout, wanted?.checkout),
          home: await readMatches(home, wanted?.home),
        },
        sources,
        line,
        laterLines,
        variables: { ...workspace.variables, ...variables },
        folder: isolation.sandboxOf(home).translate(folder),
      });
      await files.remove(folder);
      await files.makeFolder(join(folder, 'data'));
      for (const [path, text] of Object.entries(collection.files))
        await files.write(join(folder, path), text, { mode: 0o755 });
      for (const download of collection.downloads ?? [])
        await provideDownload(options, download, folder).catch(warn);
      line = collection.line ?? line;
      variables = Object.assign({}, variables, collection.variables);
      collections.set(folder, collection);
    } catch (error) {
      warn(error);
    }
  }
  const readNamed = async (): Promise<Map<string, FileCoverage>> => {
    const texts = await readReports();
    if (!texts.every((text) => text !== undefined)) throw new Error('a report is unreadable or too large');
    return readCoverageReports(texts.filter(isCoverageReport), common);
  };
  return {
    line,
    variables,
    cleanOutput: (output) =>
      collections.values().reduce((text, { cleanOutput }) => cleanOutput?.(text) ?? text, output),
    async finish({ gap }) {
      const results = await Promise.all([
        readNamed().catch(warn),
        ...collections.entries().map((entry) => readCollection(workspace, ...entry).catch(warn)),
      ]);
      const entries = paths.map((path) => {
        const found = results.map((result) => result?.get(path)).find(Boolean) ?? 'unseen';
        return [path, gap ? withoutMisses(found) : found] as const;
      });
      return { coverage: Object.fromEntries(entries), ...(collections.size > 0 && { isInstrumented: true }) };
    },
  };
}

/** Without this, each measured run would compile the runtime of its collector again. A failure only costs that time. */
export async function buildCollectors(workspace: Workspace): Promise<void> {
  const { COLLECTORS } = await import('@whoosh/ecosystems/collectors');
  for (const line of COLLECTORS.flatMap(({ fillLine }) => fillLine ?? [])) {
    await using command = workspace.start(line, {});
    await command.wait(FILL_TIMEOUT_MS);
  }
}

async function readCollection(
  workspace: Workspace,
  folder: string,
  { read }: Collection,
): Promise<Map<string, FileCoverage>> {
  const reading = read(await readData(workspace.isolation.files, join(folder, 'data')));
  if (reading instanceof Map) return reading;
  let step = reading.next();
  // git fails when it finds nothing.
  while (!step.done) {
    const found = await readGit(workspace, ['grep', '-q', ...step.value]).catch(() => undefined);
    step = reading.next(found !== undefined);
  }
  return step.value;
}

async function readTexts(files: Files, root: string, paths: readonly string[]): Promise<Map<string, string>> {
  const texts = new Map<string, string>();
  for (const path of paths.filter(staysInside).slice(0, SOURCES_MAX)) {
    const text = await files.read(join(root, path), SOURCE_BYTES_MAX).then(decodeFile, () => undefined);
    if (text !== undefined) texts.set(path, text);
  }
  return texts;
}

/** Rejects unless it can read all, because any file can be the one that shows a line to run. */
async function readData(files: Files, folder: string): Promise<Map<string, string>> {
  const entries = await files.list(folder);
  if (entries.length > DATA_FILES_MAX)
    throw new Error(`the check has written more than ${DATA_FILES_MAX} files of coverage`);
  const data = new Map<string, string>();
  let room = DATA_BYTES_MAX;
  for (const { name } of entries) {
    const content = await files.readOwn(join(folder, name), room);
    room -= content.length;
    data.set(name, String(content));
  }
  return data;
}
