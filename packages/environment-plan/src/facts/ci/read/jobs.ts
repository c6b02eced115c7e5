/** Reads the jobs that run for a change, also through the repository's reusable workflows. */
import { type Folder, keysAt, textAt, textsAt, valueAt } from '@whoosh/ecosystems';
import { type LeftOut, type LeftOutReason } from '../../../plan/plan.ts';
import { readYaml } from '../../../repository/read-yaml.ts';
import { atRepositoryRoot } from './checkout-path.ts';
import { type Container } from './containers.ts';
import {
  type Contexts,
  fillText,
  fillTexts,
  fillValue,
  findMissing,
  holds,
  MISSING,
  type Texts,
  whySkipped,
} from './expressions.ts';
import { entriesToTry, listEntries } from './matrix.ts';
import { WORKSPACE } from '../../../repository/paths.ts';
import {
  DEPTH_MAX,
  inputDefaults,
  listSteps,
  OWN_REPOSITORY,
  readSteps,
  type Step,
  STEPS_MAX,
} from './steps.ts';
import { isDeployTitle, roleOfTitle } from './titles.ts';
import { plainOutputs, WrittenVariables } from './written-variables.ts';

export const JOBS_MAX = 50;
/** The events that a change starts, best first. */
const EVENTS = ['pull_request', 'pull_request_target', 'push', 'merge_group'];
/** Matches `release-*` and `hotfix/**`. A plain name can be that of the default branch. */
const RELEASE_BRANCHES = /^(?:releases?|hotfix|deploy|publish)\b.*\*/;
export const OTHER_SYSTEM = /windows|macos|darwin|bsd/i;

export interface Job {
  readonly name: string;
  readonly file: string;
  /** Its own name and title, and those of the jobs that call it. */
  readonly titles: string;
  /** The kind of its entry of the matrix, such as `suite: api`. */
  readonly entry: string | undefined;
  readonly environment: string;
  /** Why it cannot run here, although CI may run it for a change. */
  readonly skip?: LeftOutReason | undefined;
  /** CI runs it only for pushes to certain branches, so nobody can wait for its result. */
  readonly isAfterMerge?: boolean;
  /** It runs on another system than Linux, at least in one entry of its matrix. */
  readonly hasOtherSystem?: boolean;
  /** It follows other jobs and has no checkout, so a step such as "All tests pass" only sums up their results. */
  readonly isSummary?: boolean;
  /** The workflow runs only for changes of these files. */
  readonly paths: readonly string[];
  readonly image: string;
  readonly services: readonly Container[];
  readonly env: Texts;
  readonly steps: readonly Step[];
}

/** One job, with each entry of its matrix that can run here, best first. */
export interface JobVariants {
  readonly variants: readonly [Job, ...Job[]];
  readonly entries: number;
}

interface Scope extends Pick<
  Job,
  'file' | 'paths' | 'titles' | 'entry' | 'skip' | 'isAfterMerge' | 'hasOtherSystem'
> {
  readonly root: Folder;
  readonly workflow: unknown;
  readonly contexts: Contexts;
  readonly depth: number;
  readonly entries: number;
}

export function* readWorkflow(root: Folder, file: string): Generator<JobVariants | LeftOut> {
  const { documents, problem } = readYaml(root.text(file));
  const [workflow] = documents;
  const events = [...textsAt(workflow, 'on'), ...keysAt(workflow, 'on')];
  const push = keysAt(workflow, 'on', 'push');
  const branches = textsAt(workflow, 'on', 'push', 'branches');
  const isForReleases = push.some((key) => key.startsWith('branches'))
    ? branches.length > 0 && branches.every((name) => RELEASE_BRANCHES.test(name))
    : push.includes('tags');
  const started = EVENTS.filter((it) => events.includes(it) && !(it === 'push' && isForReleases));
  const [event] = started;
  if (problem !== undefined) yield { file, text: problem, reason: 'invalid' };
  else if (keysAt(workflow, 'jobs').length === 0) yield { file, text: 'all jobs', reason: 'unreadable' };
  else if (event !== undefined) {
    const isAfterMerge = (it: string): boolean =>
      it === 'merge_group' ||
      (it === 'push' && branches.length > 0 && !branches.some((name) => /^\*|^whoosh/.test(name)));
    for (const name of keysAt(workflow, 'jobs')) {
      const job = valueAt(workflow, 'jobs', name);
      // A job can skip pull requests, because it has run for their push already. So can a step.
      const [first = event, ...others] = started.filter((it) =>
        holds(valueAt(job, 'if') ?? true, contextsOf(it)),
      );
      const pathsOf = (it: string): string[] => textsAt(workflow, 'on', it, 'paths');
      const differs = (it: string): boolean =>
        JSON.stringify(job).includes('.event_name') || pathsOf(it).join() !== pathsOf(first).join();
      for (const each of [first, ...others.filter((it) => !isAfterMerge(it) && differs(it))]) {
        const contexts = { ...contextsOf(each), needs: outputsOfNeeds(workflow, job) };
        const scope = { root, file, workflow, contexts, titles: '', entry: '', depth: 0, entries: 1 };
        yield* readJob(name, { ...scope, paths: pathsOf(each), isAfterMerge: isAfterMerge(each) });
      }
    }
  } else if (!events.includes('workflow_call')) yield { file, text: 'all jobs', reason: 'condition' };
}

/** Returns the context `needs` with the outputs that are plain texts, such as the list for a matrix. */
function outputsOfNeeds(workflow: unknown, job: unknown): Contexts {
  const read = (name: string): [string, object] => {
    const written = listSteps(valueAt(workflow, 'jobs', name, 'steps')).filter(
      (it) => valueAt(it, 'if') === undefined,
    );
    const steps = Object.fromEntries(
      written.map((it) => [textAt(it, 'id') ?? '', { outputs: plainOutputs(textAt(it, 'run') ?? '') }]),
    );
    const outputs = Object.entries(fillTexts(valueAt(workflow, 'jobs', name, 'outputs'), { steps }));
    const plain = outputs.filter(([, value]) => !findMissing(value) && !/^(?:false|)$/.test(value));
    return [name, { outputs: Object.fromEntries(plain) }];
  };
  return Object.fromEntries(textsAt(job, 'needs').slice(0, JOBS_MAX).map(read));
}

/** The values describe a change on a branch of its own, and are the same for all commits. */
function contextsOf(event: string): Contexts {
  const github = {
    event_name: event,
    event: event.startsWith('pull') ? { pull_request: { draft: false } } : {},
    workspace: WORKSPACE,
    ref: 'refs/heads/change',
    ref_name: 'change',
    ref_type: 'branch',
    sha: '0000000',
    run_id: 1,
    run_number: 1,
    run_attempt: 1,
  };
  return {
    github,
    gitea: github,
    forge: github,
    forgejo: github,
    runner: { os: 'Linux', arch: 'X64', temp: '${RUNNER_TEMP}' },
  };
}

function* readJob(name: string, scope: Scope): Generator<JobVariants | LeftOut> {
  const job = valueAt(scope.workflow, 'jobs', name);
  const named = { file: scope.file, text: `job ${name}` };
  const title = `${name} ${textAt(job, 'uses')?.replaceAll(/.*\/|@.*/g, '') ?? ''}`;
  const unread = {
    ...named,
    role: scope.isAfterMerge || isDeployTitle(title) ? undefined : (roleOfTitle(title) ?? 'lint'),
  };
  const skip = whySkipped(valueAt(job, 'if'), scope.contexts);
  const all = listEntries(valueAt(job, 'strategy', 'matrix'), scope.contexts).map((matrix) => ({
    ...scope.contexts,
    matrix: { ...unknownAxes(job, scope.contexts), ...matrix },
  }));
  const onLinux = all.filter((contexts) => {
    const labels = [valueAt(job, 'runs-on') ?? contexts.matrix].flat().map((it) => fillValue(it, contexts));
    return !OTHER_SYSTEM.test(JSON.stringify(labels));
  });
  const required = (onLinux.length > 0 ? onLinux : all.slice(0, 1)).filter(
    (contexts) => !holds(valueAt(job, 'continue-on-error'), contexts),
  );
  const own = {
    ...scope,
    titles: `${scope.titles} ${name} ${textAt(job, 'name') ?? ''}`,
    entries: scope.entries * all.length,
    hasOtherSystem: scope.hasOtherSystem === true || onLinux.length < all.length,
    skip: scope.skip ?? skip ?? (onLinux.length === 0 ? ('machine' as const) : undefined),
  };
  const [first, ...others] = entriesToTry(required.map(({ matrix }) => matrix)).map(
    ({ matrix, kind }): Scope => {
      const parts = [scope.entry, kind];
      const entry = parts.includes(undefined) ? undefined : parts.filter(Boolean).join(', ');
      return { ...own, entry, contexts: { ...scope.contexts, matrix } };
    },
  );
  if (skip === 'condition') yield { ...named, reason: 'condition' };
  else if (first === undefined) yield { ...named, reason: 'optional', role: unread.role && 'variant' };
  else if (joinsCoverage(job, own.titles)) yield { ...unread, reason: 'expression' };
  else if (textAt(job, 'uses') === undefined) {
    const best = readVariant(name, first);
    if (best.steps.length > STEPS_MAX) yield { ...unread, reason: 'limit' };
    else yield { variants: [best, ...others.map((it) => readVariant(name, it))], entries: own.entries };
  } else {
    // Only the outermost matrix counts, because each level would multiply the work.
    const further = others
      .filter(({ entry }) => scope.depth === 0 && entry !== first.entry)
      .flatMap((it) => readCall(job, named, it).take(JOBS_MAX).toArray())
      .flatMap((it) => ('reason' in it ? [] : it.variants[0]));
    yield* readCall(job, unread, first).map((found): JobVariants | LeftOut => {
      if ('reason' in found) return found;
      const same = further.filter(({ titles }) => titles === found.variants[0].titles);
      return { ...found, variants: [...found.variants, ...same] };
    });
  }
}

/** Such a job needs the coverage of all entries of an earlier matrix, of which only one runs here. */
function joinsCoverage(job: unknown, titles: string): boolean {
  const downloads = listSteps(valueAt(job, 'steps')).filter((it) =>
    textAt(it, 'uses')?.includes('/download-artifact'),
  );
  return (
    textsAt(job, 'needs').length > 0 &&
    [titles, JSON.stringify(downloads)].every((text) => /cov(?:erage|\b)/i.test(text))
  );
}

/** Of a matrix that an earlier job computes, each value is missing. */
function unknownAxes(job: unknown, contexts: Contexts): Texts {
  const matrix = fillValue(valueAt(job, 'strategy', 'matrix'), contexts);
  const isUnknown = [matrix, fillValue(valueAt(matrix, 'include'), contexts)].includes(MISSING.expression);
  const names = isUnknown ? JSON.stringify(job).match(/(?<=\bmatrix\.)[\w-]+/g) : undefined;
  return Object.fromEntries((names ?? []).map((name) => [name, MISSING.expression]));
}

function* readCall(
  job: unknown,
  named: Omit<LeftOut, 'reason'>,
  scope: Scope,
): Generator<JobVariants | LeftOut> {
  const uses = textAt(job, 'uses') ?? '';
  const file = OWN_REPOSITORY.test(uses) ? uses.slice(2).replace(/@.*/, '') : '';
  const workflow = scope.root.yaml(file);
  if (keysAt(workflow, 'jobs').length === 0 || scope.depth === DEPTH_MAX) {
    yield { ...named, reason: scope.depth === DEPTH_MAX ? 'limit' : 'unreadable' };
    return;
  }
  const given = keysAt(job, 'with').map((key): [string, unknown] => [
    key,
    fillValue(valueAt(job, 'with', key), scope.contexts),
  ]);
  const inputs = { ...inputDefaults(valueAt(workflow, 'on', 'workflow_call')), ...Object.fromEntries(given) };
  const contexts = { ...scope.contexts, inputs };
  const called = { ...scope, file, workflow, contexts, depth: scope.depth + 1 };
  for (const name of keysAt(workflow, 'jobs')) yield* readJob(name, called);
}

function readVariant(name: string, scope: Scope): Job {
  const { root, file, workflow } = scope;
  const job = valueAt(workflow, 'jobs', name);
  let env: Texts = {};
  for (const owner of [workflow, valueAt(job, 'container'), job])
    env = { ...env, ...fillTexts(valueAt(owner, 'env'), { ...scope.contexts, env }) };
  const withEnv = { ...scope.contexts, env };
  const text = (...keys: string[]): string => fillText(valueAt(job, ...keys), withEnv);
  const services = keysAt(job, 'services')
    .map((key) => ({
      name: key,
      file,
      image: text('services', key, 'image') || text('services', key),
      env: fillTexts(valueAt(job, 'services', key, 'env'), withEnv),
      command: text('services', key, 'command') || textsAt(job, 'services', key, 'cmd').join(' '),
      ports: keysAt(job, 'services', key, 'ports').map((index) => text('services', key, 'ports', index)),
    }))
    .filter(({ image }) => image !== '');
  const own = { ...withEnv, job: { services: Object.fromEntries(services.map(publishedPorts)) } };
  const stepsOf = (owner: unknown): Pick<Job, 'env' | 'steps'> => {
    const contexts = owner === job ? own : { ...own, matrix: entryOfBuilder(owner, scope.contexts) };
    const usual = (key: string): string =>
      fillText(valueAt(owner, 'defaults', 'run', key) ?? valueAt(workflow, 'defaults', 'run', key), contexts);
    const read = readSteps(valueAt(owner, 'steps'), {
      root,
      file,
      contexts,
      shell: usual('shell'),
      folder: usual('working-directory'),
      env: {},
      mayFail: false,
      skip: undefined,
      depth: 0,
      variables: new WrittenVariables(),
      outputs: [{ run: 'false', env: valueAt(owner, 'outputs') }],
    });
    return atRepositoryRoot(env, read.take(STEPS_MAX + 1).toArray());
  };
  const { env: moved, steps } = stepsOf(job);
  // The artifacts of an earlier job are built in the same checkout.
  const builders = steps.some(({ uses }) => uses.includes('/download-artifact'))
    ? textsAt(job, 'needs').slice(0, JOBS_MAX)
    : [];
  return {
    ...scope,
    name,
    isSummary:
      textsAt(job, 'needs').length > 0 &&
      !steps.some(({ uses, run }) => /checkout|download-artifact|\b(?:git|docker) /.test(uses + run)),
    services,
    environment: text('environment') || text('environment', 'name'),
    image: text('container') || text('container', 'image'),
    env: moved,
    steps: [...builders.flatMap((it) => stepsOf(valueAt(workflow, 'jobs', it)).steps), ...steps],
  };
}

/** The entry of an earlier job whose artifacts this one uses: for Linux, and with its own values where both matrices have them. */
function entryOfBuilder(builder: unknown, contexts: Contexts): object {
  const entries = listEntries(valueAt(builder, 'strategy', 'matrix'), contexts);
  const onLinux = entries.find((entry) => !OTHER_SYSTEM.test(JSON.stringify(entry)));
  return { ...(onLinux ?? entries[0]), ...(contexts['matrix'] as object) };
}

/** The value of `job.services.NAME`. Where CI would choose a free port, the server keeps its usual one. */
function publishedPorts({ name, ports }: Container): [string, object] {
  const pairs = ports.map((port) => port.replace(/\/tcp$/, '').split(':'));
  const outer = Object.fromEntries(pairs.map((pair) => [pair.at(-1) ?? '', pair.at(-2) ?? pair[0]]));
  return [name, { ports: outer }];
}
