/** Makes one flat list of the steps of a job, with those of its local actions, and without expressions. */
import { type Folder, keysAt, textAt, textsAt, valueAt } from '@whoosh/ecosystems';
import { type LeftOutReason } from '../../../plan/plan.ts';
import { type Contexts, fillText, fillTexts, holds, MISSING, type Texts, whySkipped } from './expressions.ts';
import { pathInRepository } from '../../../repository/paths.ts';
import { plainOutputs, withShellVariables, type WrittenVariables } from './written-variables.ts';

const OUTCOME = /steps\.([\w*-]+)\.outcome/g;
const FAILS = /\bexit +(?!0)|^\s*false\s*$|setFailed|^\s*(?:test|\[\[?) [^&|\n]*(?:success|failure)/m;

const KINDS_OF_STEPS = ['run', 'uses', 'wait', 'wait-all', 'cancel'];

/** A path in `uses` begins with `./` or `$/`. */
export const OWN_REPOSITORY = /^[.$]\//;
export const STEPS_MAX = 200;
export const DEPTH_MAX = 4;

export interface Step {
  readonly file: string;
  readonly name: string;
  /** The action, or an empty text for a script. */
  readonly uses: string;
  readonly inputs: Texts;
  readonly run: string;
  readonly shell: string;
  /** Only a step with a container of its own has this, as in Woodpecker and Drone. */
  readonly image?: string;
  /** The working folder as it is written. */
  readonly folder: string;
  /** The variables beyond those of the job. */
  readonly env: Texts;
  readonly mayFail: boolean;
  /** Whether a later step fails the job when this one has failed. */
  readonly isCheckedLater?: boolean;
  readonly skip: LeftOutReason | undefined;
}

export interface StepScope extends Pick<
  Step,
  'file' | 'shell' | 'folder' | 'env' | 'mayFail' | 'isCheckedLater' | 'skip'
> {
  readonly root: Folder;
  readonly contexts: Contexts & { readonly env: Texts };
  readonly depth: number;
  /** Steps that stand for the outputs of the job, with which a later job can fail. */
  readonly outputs?: readonly unknown[];
  readonly variables: WrittenVariables;
}

/** Also yields the step that calls a local action. So a caller that takes a limited number limits the work. */
export function* readSteps(steps: unknown, scope: StepScope): Generator<Step> {
  const all = listSteps(steps);
  const cancelled = all.flatMap((written) => textsAt(written, 'cancel'));
  const outputs: Record<string, object> = {};
  const known = { ...scope.contexts, steps: outputs };
  const judges = new Set<unknown>();
  for (const [index, written] of all.entries()) {
    const own = [...all.slice(index + 1), ...(scope.outputs ?? [])].filter((later) =>
      checksOutcome(later, written, scope.contexts),
    );
    for (const later of own) judges.add(later);
    const outer = { ...scope.variables.contextOf(written, scope.contexts.env), ...scope.env };
    // `NAME: ${{ env.NAME }}` must not hide the value that the shell gets at run time.
    const declared = Object.entries(fillTexts(valueAt(written, 'env'), { ...known, env: outer })).filter(
      ([name, value]) => value !== MISSING.expression || outer[name] !== value,
    );
    const env = { ...scope.env, ...Object.fromEntries(declared) };
    const contexts = { ...known, env: { ...outer, ...env } };
    const script = textAt(written, 'run');
    const text = (key: string): string => fillText(valueAt(written, key), contexts);
    const run = script ? fillText(withShellVariables(script, contexts.env), contexts) : text('run');
    const isUnknown = !keysAt(written).some((key) => KINDS_OF_STEPS.includes(key));
    const step: Step = {
      file: scope.file,
      name: text('name') || (isUnknown ? `step ${index + 1}` : ''),
      // Gitea and Forgejo also take the whole URL of an action.
      uses: text('uses')
        .replace(/^https?:\/\/[^/]+\//, '')
        .replace(OWN_REPOSITORY, './'),
      inputs: fillTexts(valueAt(written, 'with'), contexts),
      // A job waits for each other step in the background, so that one can run in its place.
      run: run && cancelled.includes(text('id')) ? inBackground(run) : run,
      shell: text('shell') || scope.shell,
      folder: text('working-directory') || scope.folder,
      env,
      mayFail: scope.mayFail || holds(valueAt(written, 'continue-on-error'), contexts),
      isCheckedLater: scope.mayFail ? scope.isCheckedLater === true : own.length > 0,
      skip:
        scope.skip ??
        (judges.has(written) ? 'not_needed' : undefined) ??
        whySkipped(valueAt(written, 'if'), contexts) ??
        (isUnknown ? 'unreadable' : undefined),
    };
    if (step.skip === undefined) {
      scope.variables.add(step.run);
      outputs[text('id')] = { outputs: plainOutputs(step.run) };
    }
    if (step.uses.startsWith('./')) yield* readLocalAction(step, { ...scope, contexts });
    else yield step;
  }
}

/** The steps of a `parallel` group follow each other here. */
export function listSteps(steps: unknown): unknown[] {
  return [steps ?? []]
    .flat()
    .slice(0, STEPS_MAX + 1)
    .flatMap((step) => valueAt(step, 'parallel') ?? [step])
    .slice(0, STEPS_MAX + 1);
}

export function inBackground(script: string): string {
  return `${script.trimEnd().replace(/(?:\s#[^\n'"]*|[\s&])*$/, '')} &\n`;
}

function* readLocalAction(step: Step, scope: StepScope): Generator<Step> {
  const { root, depth, variables } = scope;
  const file = root.find(
    ...['yml', 'yaml'].map((ending) => pathInRepository('', `${step.uses}/action.${ending}`) ?? ''),
  );
  const action = file === undefined ? undefined : root.yaml(file);
  if (file === undefined || depth === DEPTH_MAX || textAt(action, 'runs', 'using') !== 'composite') {
    const reason = action === undefined ? 'unreadable' : depth === DEPTH_MAX ? 'limit' : 'action';
    yield { ...step, skip: step.skip ?? reason };
    return;
  }
  yield { ...step, uses: '', skip: undefined };
  const github = {
    ...(scope.contexts['github'] as object),
    action_path: `\${GITHUB_WORKSPACE}${step.uses.slice(1)}`,
  };
  const inputs = { ...fillTexts(inputDefaults(action), scope.contexts), ...step.inputs };
  const contexts = { ...scope.contexts, inputs, github, gitea: github };
  const inner = { ...step, root, file, contexts, folder: '', depth: depth + 1, variables };
  yield* readSteps(valueAt(action, 'runs', 'steps'), inner);
}

export function inputDefaults(owner: unknown): Record<string, unknown> {
  return Object.fromEntries(
    keysAt(owner, 'inputs').map((name) => [name, valueAt(owner, 'inputs', name, 'default')]),
  );
}

/** Whether `later` fails, or tries the same script again, after `step` has failed. Then `step` counts in spite of its `continue-on-error`. */
function checksOutcome(later: unknown, step: unknown, contexts: Contexts): boolean {
  const id = textAt(step, 'id');
  const isOwn = (name: string | undefined): boolean => name === id || name === '*';
  const script = textAt(later, 'run') ?? textAt(later, 'with', 'script') ?? '';
  const condition = textAt(later, 'if')?.replaceAll(OUTCOME, (_, name: string) =>
    isOwn(name) ? "'failure'" : "'success'",
  );
  return (
    id !== undefined &&
    holds(valueAt(step, 'continue-on-error'), contexts) &&
    JSON.stringify(later)
      .matchAll(OUTCOME)
      .some(([, name]) => isOwn(name)) &&
    (FAILS.test(script) || script === textAt(step, 'run')) &&
    !holds(valueAt(later, 'continue-on-error'), contexts) &&
    holds(condition ?? true, contexts)
  );
}
