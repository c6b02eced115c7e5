/**
 * Records the runs of a sample's check, and replays them. A run is found by all that the tool would see: the files, the line, and the
 * variables of its runner. So a recording never answers a question that the real tool was not asked.
 */
import assert from 'node:assert';
import { existsSync, globSync, mkdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { REPORT_FILES, runnerRequest } from '@whoosh/ecosystems/runners';
import { createEnvironment, type RunOptions, type Workspace } from '@whoosh/workspace';
import { type VerifierOptions } from '../../src/checks/types.ts';
import { writeFiles } from '@whoosh/workspace/testing';
import { type OpenEnvironment } from './conform.ts';
import { type FoundSample } from './samples.ts';

/** Stands for the folder that has the checkout and the home folder of a run. */
const ROOT = '{run}';
const RECORDING_CHARACTERS_MAX = 30_000;

interface Question {
  readonly tree: string;
  readonly line: string;
  readonly variables: Readonly<Record<string, string>>;
}

export interface RecordedRun {
  readonly question: Question;
  readonly exitCode: number | null;
  readonly output: string;
  /** The report files, by their paths below {@link ROOT}. */
  readonly reports: Readonly<Record<string, string>>;
}

/** Runs the real tools, and adds each run to `runs`. A repeat replaces the run before it. */
export function recordInto(
  runs: Map<string, RecordedRun>,
  sample: FoundSample,
  changed: Partial<VerifierOptions>,
): OpenEnvironment {
  return (options) => {
    const real = createEnvironment({ ...options, ...changed });
    const patterns = [
      ...[...REPORT_FILES.inCheckout, ...options.plan.checks.flatMap(({ reports }) => reports)].map(
        (glob) => `checkout/${glob}`,
      ),
      ...REPORT_FILES.inRequestFolder.map((glob) => `home/.whoosh-reports/${glob}`),
    ];
    return {
      [Symbol.asyncDispose]: () => real[Symbol.asyncDispose](),
      async open(folders) {
        const workspace = await real.open(folders);
        const [root, run] = [dirname(folders.checkout), workspace.run.bind(workspace)];
        workspace.run = async (name, line, runOptions) => {
          const printed = dirname(options.isolation.sandboxOf(folders.checkout).translate(folders.checkout));
          const question = await readQuestion(sample, options, workspace, line, runOptions);
          const startMs = Date.now();

          const result = await run(name, line, runOptions);

          const reports = globSync(patterns, { cwd: root, exclude: REPORT_FILES.excluded })
            .filter((path) => statSync(join(root, path)).mtimeMs >= startMs)
            .map((path) => [path, sanitize(readFileSync(join(root, path), 'utf8'), printed)] as const);
          runs.set(JSON.stringify(question), {
            question,
            exitCode: result.exitCode,
            output: sanitize(result.wholeOutput, printed),
            reports: Object.fromEntries(reports),
          });
          return result;
        };
        return workspace;
      },
    };
  };
}

export function saveRecording({ recording }: FoundSample, runs: ReadonlyMap<string, RecordedRun>): void {
  const text = `${JSON.stringify([...runs.values()], null, 1)}\n`;
  assert(
    text.length <= RECORDING_CHARACTERS_MAX,
    `The recording has ${text.length} characters, and may have ${RECORDING_CHARACTERS_MAX}.`,
  );
  mkdirSync(dirname(recording), { recursive: true });
  writeFileSync(recording, text);
}

/** Installs nothing, and answers each command with its recorded output and report files. */
export function replay(sample: FoundSample): OpenEnvironment {
  const runs = existsSync(sample.recording)
    ? (JSON.parse(readFileSync(sample.recording, 'utf8')) as RecordedRun[])
    : [];
  let count = 0;
  const done = (): Promise<void> => Promise.resolve();
  return (options) => ({
    [Symbol.asyncDispose]: done,
    open({ checkout }) {
      const root = dirname(checkout);
      const workspace: Workspace = {
        countBackground: () => Promise.resolve(0),
        stopBackground: done,
        lacksBuilds: false,
        resume: () => undefined,
        saveData: () => Promise.resolve(() => Promise.resolve(true)),
        checkout,
        isolation: options.isolation,
        variables: { PATH: process.env['PATH'] ?? '' },
        readableFolders: [],
        steps: [],
        saveBuilds: () => Promise.resolve(false),
        refresh: done,
        start() {
          throw new Error('A recording has no servers.');
        },
        [Symbol.asyncDispose]: done,
        async run(_, line, runOptions) {
          const question = await readQuestion(sample, options, workspace, line, runOptions);
          const found = runs.find((run) => isDeepStrictEqual(run.question, question));
          assert(
            found,
            `No run is recorded for ${JSON.stringify(question)}. If that is intended, run \`make test-ecosystems ONLY=${sample.folder} RECORD=1\`.`,
          );
          count += 1;
          for (const [path, text] of Object.entries(found.reports)) {
            writeFiles(root, { [path]: text.replaceAll(ROOT, root) });
            // Two replays can fall into one tick of the file system's clock, and the second report would look stale.
            utimesSync(join(root, path), count, count);
          }
          const output = found.output.replaceAll(ROOT, root);
          return { exitCode: found.exitCode, output, wholeOutput: output };
        },
      };
      return Promise.resolve(workspace);
    },
  });
}

/** The variables of other runners are left out, so that a new runner outdates no recording. So are the values of the machine. */
async function readQuestion(
  { runner }: FoundSample,
  { repository }: VerifierOptions,
  { checkout, variables: present }: Workspace,
  line: string,
  { variables = {} }: RunOptions = {},
): Promise<Question> {
  const own = [
    ...Object.keys(runner?.variables?.(runnerRequest('', { only: ['Any.test'], isRepeat: true }), {}) ?? {}),
    ...(runner?.preload ? ['NODE_OPTIONS', 'WHOOSH_RUNNER'] : []),
  ];
  const added = (name: string): string => (variables[name] ?? '').replace(present[name] ?? '', '').trim();
  return {
    tree: await repository.treeOf(readFileSync(join(checkout, '.git/HEAD'), 'utf8').trim()),
    line: line.replaceAll(dirname(checkout), ROOT),
    variables: Object.fromEntries(own.map((name) => [name, added(name).replaceAll(dirname(checkout), ROOT)])),
  };
}

/** Removes the paths, hosts and properties of the machine, and all but the first two frames of each stack trace. */
function sanitize(text: string, root: string): string {
  return text
    .replaceAll(root, ROOT)
    .replaceAll(encodeURI(root), ROOT)
    .replaceAll(/<properties>[^]*?<\/properties>| hostname="[^"]*"|^Picked up \w+_OPTIONS: .*\n/gm, '')
    .replaceAll(
      new RegExp(
        String.raw`(?<![\w}.<])(?:${RegExp.escape(homedir())}|/(?:tmp|var|usr|opt))/[\w./@+-]*`,
        'g',
      ),
      '/machine',
    )
    .replaceAll(/(https?:\/\/)[\w.:-]+/g, '$1example.com')
    .replaceAll(new RegExp(String.raw`\b${RegExp.escape(hostname())}\b`, 'g'), 'machine')
    .replaceAll(/((?:\n[ \t]+at [^\n<]*){2})(?:\n[ \t]+at .*(?<!>)$)+/gm, '$1')
    .replaceAll(/((?:\\n +at [^\\"]*){2})(?:\\n +at [^\\"]*)+/g, '$1');
}
