/** Reads the pipelines of Woodpecker and Drone as jobs. Woodpecker is a fork of Drone, so one reader serves both. */
import {
  type Folder,
  isMachineVariable,
  keysAt,
  quote,
  textAt,
  textsAt,
  toolOfImage,
  valueAt,
} from '@whoosh/ecosystems';
import { resolvePath } from '@whoosh/stdx';
import { type LeftOut, type LeftOutReason } from '../../../plan/plan.ts';
import { readYaml } from '../../../repository/read-yaml.ts';
import { fillText, fillTexts, MISSING, type Texts } from './expressions.ts';
import { type Job, type JobVariants, OTHER_SYSTEM } from './jobs.ts';
import { entriesToTry, listEntries } from './matrix.ts';
import { WORKSPACE } from '../../../repository/paths.ts';
import { planRun } from './pipeline-conditions.ts';
import { inBackground, type Step, STEPS_MAX } from './steps.ts';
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
const START_SECONDS_MAX = 60;

type Fill = (written: unknown) => string;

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
    const both = [false, true].map((isAfterMerge) =>
      entriesToTry(entries).map(({ matrix, kind }) =>
        readPipeline({ name, written }, fillTexts(matrix, {}), { file, entry: kind, isAfterMerge }),
      ),
    );
    const found = both.flatMap((read): JobVariants | [] => {
      const jobs = read.filter((it) => typeof it !== 'string');
      const [first = jobs[0], ...others] = jobs.filter(({ skip }) => skip === undefined);
      return first === undefined ? [] : { variants: [first, ...others], entries: entries.length };
    });
    const reason = both.flat().find((it) => typeof it === 'string') ?? 'unreadable';
    const role = reason === 'condition' ? undefined : (roleOfTitle(name) ?? 'lint');
    yield* found.length > 0 ? found : [{ file, text: `job ${name}`, reason, ...(role && { role }) }];
  }
}

function readPipeline(
  { name, written: pipeline }: Named,
  matrix: Texts,
  scope: Required<Pick<Job, 'file' | 'entry' | 'isAfterMerge'>>,
): Job | LeftOutReason {
  const { file, isAfterMerge } = scope;
  // Before version 1, both called their steps `pipeline`.
  const all = listNamed(valueAt(pipeline, 'steps') ?? valueAt(pipeline, 'pipeline'));
  const containers = [
    ...listNamed(valueAt(pipeline, 'services')),
    ...all.filter(({ written }) => valueAt(written, 'detach') === true),
  ];
  const applications = containers.filter(isApplication);
  const fill = fillerOf(pipeline, matrix, applications);
  const text = (owner: unknown, ...keys: string[]): string => fill(valueAt(owner, ...keys));
  const lines = (owner: unknown, key: string): string[] => flatten(valueAt(owner, key)).map(fill);
  const when = valueAt(pipeline, 'when') ?? valueAt(pipeline, 'trigger');
  const platform =
    text(pipeline, 'platform', 'os') || text(pipeline, 'labels', 'platform') || text(pipeline, 'platform');
  if (all.length === 0) return 'unreadable';
  if (all.length > STEPS_MAX) return 'limit';
  const isElsewhere =
    OTHER_SYSTEM.test(platform) || !/^(?:|docker|kubernetes|exec)$/.test(text(pipeline, 'type'));
  const ordered = inOrder([...containers.filter((it) => !all.includes(it)), ...all]);
  const conditions = ordered.map(({ name: title, written }) => ({
    when: valueAt(written, 'when'),
    isTest: [title, ...lines(written, 'commands')].some((it) => roleOfTitle(it) === 'tests'),
  }));
  const planned = planRun(when, conditions, matrix, isAfterMerge);
  if (planned.skip === 'condition' || textsAt(pipeline, 'runs_on').join() === 'failure') return 'condition';
  const whySkipped = (step: Named): LeftOutReason | undefined => planned.steps[ordered.indexOf(step)];
  const servers = containers.filter((it) => !applications.includes(it));
  const services = servers
    .filter((it) => whySkipped(it) !== 'condition')
    .map(({ name: host, written }) => ({
      name: host,
      file,
      image: text(written, 'image'),
      env: readEnvironment(written, fill),
      command: ['entrypoint', 'command', 'commands'].flatMap((key) => lines(written, key)).join(' '),
      // Steps reach a service by its name and its own port.
      ports: [],
    }));
  const steps = ordered
    .filter((it) => !servers.includes(it))
    .map((step): Step => {
      const { name: title, written } = step;
      const run =
        lines(written, 'commands').join('\n') ||
        lines(written, 'entrypoint').concat(lines(written, 'command')).map(quote).join(' ');
      return {
        file,
        name: `step ${title}`,
        uses: '',
        inputs: {},
        run: applications.includes(step) ? asApplication(run, title, pipeline) : run,
        shell: 'sh',
        image: text(written, 'image'),
        folder: text(written, 'directory'),
        env: withoutVolumes(readEnvironment(written, fill), written, pipeline),
        mayFail: text(written, 'failure') === 'ignore',
        skip: whySkipped(step) ?? (run === '' ? 'plugin' : undefined),
      };
    });
  const used = [...BUILT_IN].filter(([variable]) => steps.some(({ run }) => run.includes(variable)));
  const env = { ...Object.fromEntries(used), ...matrix, ...readEnvironment(pipeline, fill) };

  return {
    ...scope,
    name,
    titles: alsoChecks(name) && !isAfterMerge ? '' : name,
    environment: '',
    paths: [],
    image: '',
    services,
    env,
    steps,
    skip: isElsewhere ? 'machine' : planned.skip,
  };
}

/** Such a container runs code of the repository beside the steps. */
function isApplication({ written }: Named): boolean {
  const commands = textsAt(flatten(valueAt(written, 'commands')));
  return commands.some((it) => it.startsWith('./') || toolOfImage(textAt(written, 'image') ?? ''));
}

/** In CI, the next container takes a while to start. Here the step waits for the port at which the pipeline expects its application. */
function asApplication(script: string, host: string, pipeline: unknown): string {
  const address = new RegExp(String.raw`\b${RegExp.escape(host)}:(\d{4,5})\b`);
  const port = address.exec(JSON.stringify(pipeline))?.[1];
  const wait = `bash -c 'until : <>/dev/tcp/localhost/${port} || [ $SECONDS -gt ${START_SECONDS_MAX} ]; do sleep 0.2; done 2>/dev/null'`;
  return inBackground(script) + (port ? wait : '');
}

function flatten(list: unknown): unknown[] {
  return [list ?? []].flat(LIST_DEPTH_MAX);
}

/** Steps and services are a list, or a mapping by their names. */
function listNamed(items: unknown): Named[] {
  if (!Array.isArray(items)) return keysAt(items).map((name) => ({ name, written: valueAt(items, name) }));
  return flatten(items).map((written, at) => ({ name: textAt(written, 'name') ?? String(at + 1), written }));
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

/** Reads a mapping or a list of `NAME=value`, and the list `secrets` of older versions. Only its name shows that a value is a host. */
function readEnvironment(owner: unknown, fill: Fill): Texts {
  const written = valueAt(owner, 'environment');
  const pairs = Array.isArray(written)
    ? flatten(written).map((it) => fill(it).split(/=(.*)/s))
    : listNamed(written).map(({ name, written: value }) => [
        name,
        valueAt(value, 'from_secret')
          ? MISSING.secret
          : fill(`${name}=${fillText(value, {})}`).slice(name.length + 1),
      ]);
  const secrets = flatten(valueAt(owner, 'secrets')).map((it) => [
    (textAt(it, 'target') ?? textAt(it))?.toUpperCase(),
    MISSING.secret,
  ]);
  return Object.fromEntries([...pairs, ...secrets].map(([name = '', value = '']) => [name, value]));
}

/** The volumes of a step and the base of the workspace do not exist here, so its variables get the temporary folder in their place. */
function withoutVolumes(env: Texts, step: unknown, pipeline: unknown): Texts {
  const volumes = flatten(valueAt(step, 'volumes'))
    .flatMap((it) => (textAt(it, 'path') ?? textAt(it)?.split(':')[1])?.replace(/\/$/, '') || [])
    .concat(textAt(pipeline, 'workspace', 'base') ?? '/woodpecker');
  const move = (name: string, value: string): string => {
    const volume = volumes.find((it) => `${value}/`.startsWith(`${it}/`));
    return volume === undefined || isMachineVariable(name, value)
      ? value
      : `\${RUNNER_TEMP}${value.slice(volume.length)}`;
  };
  return Object.fromEntries(Object.entries(env).map(([name, value]) => [name, move(name, value)]));
}

/** Makes a text fit for one checkout, whose loopback has the applications. */
function fillerOf(pipeline: unknown, matrix: Texts, applications: readonly Named[]): Fill {
  const [base = '/woodpecker', path] = ['base', 'path'].map((key) => textAt(pipeline, 'workspace', key));
  // By default, the path has the address of the repository.
  const own = RegExp.escape(resolvePath(base, path ?? 'src')) + (path ? '' : String.raw`(?:/[\w.-]+){3}`);
  const checkout = new RegExp(String.raw`(?<![\w./}~])(?:/drone/src|${own})(?![\w.-])`, 'g');
  const name = `(?:${applications.map((it) => RegExp.escape(it.name)).join('|') || '(?!)'})`;
  const host = new RegExp(
    String.raw`(?<=//|host[= ])${name}(?![\w.-])|(?<![\w./-])${name}(?=:\d{4,5}\b)`,
    'gi',
  );
  return (written) =>
    substitute(written, matrix).replaceAll(checkout, WORKSPACE).replaceAll(host, 'localhost');
}

/** The server replaces `${NAME}` before a shell sees it, and knows no variable of a step. `$$` stands for `$`. */
function substitute(written: unknown, matrix: Texts): string {
  return fillText(written, {}).replaceAll(
    /\$\$|\$\{(\w+)([^}]*)\}/g,
    (_, name: string | undefined, operation: string) => {
      if (name === undefined) return '$';
      const value = textAt(matrix, name) ?? BUILT_IN.get(name);
      const otherwise = /^(?::?=|:-)(.*)/.exec(operation)?.[1];
      if (otherwise !== undefined) return value || otherwise;
      const isUnknown = operation !== '' || (value === undefined && /^(?:CI|DRONE)_/.test(name));
      return isUnknown ? MISSING.expression : (value ?? '');
    },
  );
}
