/** Reads the pipelines of Woodpecker and Drone as jobs. Woodpecker is a fork of Drone, so one reader serves both. */
import { type Folder, isMachineVariable, keysAt, quote, textAt, textsAt, valueAt } from '@whoosh/ecosystems';
import { type LeftOutReason } from '../../../plan/left-out.ts';
import { type LeftOut } from '../../../plan/plan.ts';
import { readYaml } from '../../../repository/read-yaml.ts';
import { fillText, fillTexts, MISSING, type Texts } from './expressions.ts';
import { type Job, type JobVariants, OTHER_SYSTEM } from './jobs.ts';
import { entriesToTry, listEntries } from './matrix.ts';
import { WORKSPACE } from '../../../repository/paths.ts';
import { accepts, findRuns } from './pipeline-conditions.ts';
import { type Step, STEPS_MAX } from './steps.ts';
import { alsoChecks, roleOfTitle } from './titles.ts';

/** The values describe a change on a branch of its own, and are the same for all commits. */
const BUILT_IN = new Map(
  Object.entries({
    WORKSPACE,
    COMMIT: '0000000',
    COMMIT_SHA: '0000000',
    BRANCH: 'change',
    COMMIT_BRANCH: 'change',
    BUILD_NUMBER: '1',
    PIPELINE_NUMBER: '1',
    BUILD_EVENT: 'pull_request',
    PIPELINE_EVENT: 'pull_request',
  }).flatMap(([name, value]) => ['CI', 'DRONE'].map((prefix) => [`${prefix}_${name}`, value])),
);
/** Merged lists are nested ones. */
const LIST_DEPTH_MAX = 4;

interface Named {
  readonly name: string;
  readonly written: unknown;
}

export function* readPipelines(root: Folder, file: string): Generator<JobVariants | LeftOut> {
  // Drone accepts a repeated key.
  const { documents, problem } = readYaml(root.text(file), !file.startsWith('.drone'));
  if (problem !== undefined) yield { file, text: problem, reason: 'invalid' };
  for (const written of documents) {
    if (written === null || /^(?:secret|signature)$/.test(textAt(written, 'kind') ?? '')) continue;
    const name = textAt(written, 'name') ?? file.replaceAll(/^.*\/\.?|^\.|\.ya?ml$/g, '');
    const entries = listEntries(valueAt(written, 'matrix'), {});
    const read = entriesToTry(entries).map(({ matrix, kind }) =>
      readPipeline({ name, written }, file, fillTexts(matrix, {}), kind),
    );
    const jobs = read.filter((it) => typeof it !== 'string');
    const [first = jobs[0], ...others] = jobs.filter(({ skip }) => skip === undefined);
    const reason = read.find((it) => typeof it === 'string') ?? 'unreadable';
    yield first === undefined
      ? {
          file,
          text: `job ${name}`,
          reason,
          ...(reason !== 'condition' && { role: roleOfTitle(name) ?? 'lint' }),
        }
      : { variants: [first, ...others], entries: entries.length };
  }
}

function readPipeline(
  { name, written: pipeline }: Named,
  file: string,
  matrix: Texts,
  entry: Job['entry'],
): Job | LeftOutReason {
  const text = (owner: unknown, ...keys: string[]): string => substitute(valueAt(owner, ...keys), matrix);
  const lines = (owner: unknown, key: string): string[] => flatten(valueAt(owner, key)).map((it) => text(it));
  // Before version 1, both called their steps `pipeline`.
  const all = listNamed(valueAt(pipeline, 'steps') ?? valueAt(pipeline, 'pipeline'));
  const { runs, isAfterMerge } = findRuns(valueAt(pipeline, 'when') ?? valueAt(pipeline, 'trigger'), matrix);
  const platform =
    text(pipeline, 'platform', 'os') || text(pipeline, 'labels', 'platform') || text(pipeline, 'platform');
  if (all.length === 0) return 'unreadable';
  if (all.length > STEPS_MAX) return 'limit';
  if (runs.length === 0 || textsAt(pipeline, 'runs_on').join() === 'failure') return 'condition';
  const isElsewhere =
    OTHER_SYSTEM.test(platform) || !/^(?:|docker|kubernetes|exec)$/.test(text(pipeline, 'type'));
  const whySkipped = (written: unknown): LeftOutReason | undefined => {
    const conditions = flatten(valueAt(written, 'when'));
    const met = conditions.filter((it) => runs.some((run) => accepts(it, run, matrix)));
    if (conditions.length === 0 || met.some(isDecided)) return undefined;
    return met.length === 0 ? 'condition' : 'expression';
  };
  const detached = all.filter(({ written }) => valueAt(written, 'detach') === true);
  const services = [...listNamed(valueAt(pipeline, 'services')), ...detached]
    .filter(({ written }) => whySkipped(written) !== 'condition')
    .map(({ name: host, written }) => ({
      name: host,
      file,
      image: text(written, 'image'),
      env: readEnvironment(written, matrix),
      command: ['entrypoint', 'command', 'commands'].flatMap((key) => lines(written, key)).join(' '),
      // Steps reach a service by its name and its own port.
      ports: [],
    }));
  const steps = inOrder(all.filter((it) => !detached.includes(it))).map(({ name: title, written }): Step => {
    const run =
      lines(written, 'commands').join('\n') ||
      lines(written, 'entrypoint').concat(lines(written, 'command')).map(quote).join(' ');
    return {
      file,
      name: `step ${title}`,
      uses: '',
      inputs: {},
      run,
      shell: 'sh',
      image: text(written, 'image'),
      folder: text(written, 'directory'),
      env: withoutVolumes(readEnvironment(written, matrix), written),
      mayFail: text(written, 'failure') === 'ignore',
      skip: whySkipped(written) ?? (run === '' ? 'plugin' : undefined),
    };
  });
  const used = [...BUILT_IN].filter(([variable]) => steps.some(({ run }) => run.includes(variable)));
  const env = { ...Object.fromEntries(used), ...matrix, ...readEnvironment(pipeline, matrix) };

  return {
    name,
    file,
    titles: alsoChecks(name) && !isAfterMerge ? '' : name,
    entry,
    environment: '',
    paths: [],
    image: '',
    services,
    env,
    steps,
    isAfterMerge,
    skip: isElsewhere ? 'machine' : undefined,
  };
}

/** An expression about nothing but the changed files is a filter for paths, and so counts as met. */
function isDecided(condition: unknown): boolean {
  const expression = textAt(condition, 'evaluate');
  const names = new Set(expression?.match(/\b[A-Z]+_[A-Z_]+\b/g));
  return valueAt(condition, 'evaluate') === undefined || [...names].join() === 'CI_PIPELINE_FILES';
}

function flatten(list: unknown): unknown[] {
  return [list ?? []].flat(LIST_DEPTH_MAX);
}

/** Steps and services are a list, or a mapping by their names. */
function listNamed(items: unknown): Named[] {
  return Array.isArray(items)
    ? flatten(items).map((written, index) => ({
        name: textAt(written, 'name') ?? String(index + 1),
        written,
      }))
    : keysAt(items).map((name) => ({ name, written: valueAt(items, name) }));
}

/** Puts each step after those of its `depends_on`. */
function inOrder(steps: readonly Named[]): Named[] {
  const seen = new Set<Named>();
  const visit = (step: Named): Named[] => {
    if (seen.has(step)) return [];
    seen.add(step);
    const needed = textsAt(step.written, 'depends_on');
    return [...steps.filter(({ name }) => needed.includes(name)).flatMap(visit), step];
  };
  return steps.flatMap(visit);
}

/** Reads a mapping or a list of `NAME=value`, and the list `secrets` of older versions. */
function readEnvironment(owner: unknown, matrix: Texts): Texts {
  const written = valueAt(owner, 'environment');
  const pairs = Array.isArray(written)
    ? flatten(written).map((it) => substitute(it, matrix).split(/=(.*)/s))
    : listNamed(written).map(({ name, written: value }) => [
        name,
        valueAt(value, 'from_secret') ? MISSING.secret : substitute(value, matrix),
      ]);
  const secrets = flatten(valueAt(owner, 'secrets')).map((it) => [
    (textAt(it, 'target') ?? textAt(it))?.toUpperCase(),
    MISSING.secret,
  ]);
  return Object.fromEntries([...pairs, ...secrets].map(([name = '', value = '']) => [name, value]));
}

/** The volumes of a step do not exist here, so its variables get the temporary folder in their place. */
function withoutVolumes(env: Texts, step: unknown): Texts {
  const volumes = flatten(valueAt(step, 'volumes')).flatMap(
    (it) => (textAt(it, 'path') ?? textAt(it)?.split(':')[1])?.replace(/\/$/, '') || [],
  );
  const move = (name: string, value: string): string => {
    const volume = volumes.find((it) => `${value}/`.startsWith(`${it}/`));
    return volume === undefined || isMachineVariable(name, value)
      ? value
      : `\${RUNNER_TEMP}${value.slice(volume.length)}`;
  };
  return Object.fromEntries(Object.entries(env).map(([name, value]) => [name, move(name, value)]));
}

/** The server replaces `${NAME}` before a shell sees it, and knows no variable of a step. `$$` stands for `$`. */
function substitute(written: unknown, matrix: Texts): string {
  return fillText(written, {})
    .replaceAll(/\$\$|\$\{(\w+)([^}]*)\}/g, (_, name: string | undefined, operation: string) => {
      if (name === undefined) return '$';
      const value = textAt(matrix, name) ?? BUILT_IN.get(name);
      const otherwise = /^(?::?=|:-)(.*)/.exec(operation)?.[1];
      if (otherwise !== undefined) return value || otherwise;
      const isUnknown = operation !== '' || (value === undefined && /^(?:CI|DRONE)_/.test(name));
      return isUnknown ? MISSING.expression : (value ?? '');
    })
    .replaceAll(/(?<![\w.])\/drone\/src\b/g, WORKSPACE);
}
