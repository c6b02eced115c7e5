/** Tells an acceptance test that fails for the missing feature from one that fails in its own preparation. */
import { findNames, messagePattern, withoutEnding } from '@whoosh/ecosystems/languages';
import { hasRunnerMessage, runnerMessages } from '@whoosh/ecosystems/runners';
import { type Documents, PLANS_FOLDER, TESTS_FOLDER } from '@whoosh/repository-rules/plans';
import { findObstacle } from '@whoosh/verifier/domain';
import { outputOf } from './problems.ts';

const NAMES_MAX = 20;
/** Examples: `no such table: likes`, `relation "likes" does not exist` and `has no attribute 'likes'`. */
const NAMED = /(?:no such \w+: |no column named )([\w.]+)|[`'"]([\w.]+)[`'"]/g;
const ERROR_LINE = /(?:Error|Exception)\b.*: /;
const MISSING_PAGE = /(?:assert|expect|error).*\b40[45]\b/i;

export interface TestRun {
  readonly run: string;
  /** Null after the time limit. */
  readonly exitCode: number | null;
  readonly output: string;
}

export interface TestFacts {
  readonly folder: string;
  /** Whether a step is merged. */
  readonly isBuilt: boolean;
  readonly documents: Documents;
  /** Undefined unless the repository has code, and its install, servers and setup have worked. */
  readonly application?: Application | undefined;
}

export interface Application {
  readonly paths: readonly string[];
  /** Those of `namesInErrors` that its code defines. */
  readonly defined: readonly string[];
}

/**
 * What a run of a test suggests before its step is built. Undefined when it fails as it should. The author decides, because the repository
 * may already meet a criterion, and a step may bring a program.
 */
export function doubtAbout({ run, exitCode, output }: TestRun, facts: TestFacts): string | undefined {
  const test = `The test ${JSON.stringify(run)}`;
  if (exitCode === null) return `${test} did not end, although it should fail quickly.`;
  if (exitCode === 0)
    return facts.isBuilt
      ? undefined
      : `${test} passes before any step is built. It proves nothing, unless the repository meets its criterion already.`;
  // A parser of JSON reports the same error for the missing output of the product.
  const isBroken = /syntax ?error(?!.*JSON)|IndentationError/i.test(output);
  if (isBroken && output.includes(`${facts.folder}/${TESTS_FOLDER}/`))
    return `${test} seems to have a syntax error:\n${outputOf(output)}`;
  if (facts.application !== undefined) {
    const cause = findOwnFailure(output, facts.documents, facts.application);
    return (
      cause &&
      `${test} fails in its own preparation, so it would also fail after its step. ${cause}\n${outputOf(output)}`
    );
  }
  const [program = ''] = run.trim().split(/\s/, 1);
  if (!program.includes('/') && new RegExp(`: ${RegExp.escape(program)}: (command )?not found`).test(output))
    return `${test} cannot start, because ${program} is not installed. That is right only if a step or \`install\` brings it.`;
  return undefined;
}

/** The names that the errors of an output are about. Each is one word. */
export function namesInErrors(output: string): string[] {
  const lines = output.split('\n').filter((line) => ERROR_LINE.test(line));
  const names = lines.flatMap((line) => [
    ...findNames('missingName', line),
    ...line.matchAll(NAMED).map(([, bare, quoted]) => (bare ?? quoted)?.split('.').at(-1) ?? ''),
  ]);
  return [...new Set(names.filter((name) => /^\w+$/.test(name)))].slice(0, NAMES_MAX);
}

/** The feature is what the plan names and the repository lacks. */
function findOwnFailure(output: string, documents: Documents, { paths, defined }: Application) {
  const plan = [documents.kickoff_manifest, documents.seminal_decision_record, documents.scaffold_plan].join(
    '\n',
  );
  const isPlanned = (name: string) => new RegExp(`(?<!\\w)${RegExp.escape(name)}(?!\\w)`, 'i').test(plan);
  const isFeature = (name: string) => isPlanned(name) && !defined.includes(name);
  const [fixture] = runnerMessages('missingDependency').flatMap((pattern) => pattern.exec(output)?.[1] ?? []);
  if (fixture !== undefined) return `It has no fixture ${fixture}.`;
  const modules = findNames('missingDependency', output);
  for (const name of modules) {
    const last = withoutEnding(name).split(/[./]/).at(-1) ?? '';
    if (name.includes(`${PLANS_FOLDER}/`) || hasModule(paths, name))
      return `It does not find ${name} from its folder.`;
    if (!isPlanned(last)) return `${name} is missing, and no step brings it.`;
  }
  if (modules.length > 0) return undefined;
  const imported = output
    .split('\n')
    .filter((line) => messagePattern('cannotLoad').test(line))
    .flatMap((line) => findNames('missingName', line));
  if (imported.length > 0)
    return imported.some(isFeature)
      ? undefined
      : `Its import of ${imported[0]} fails, and no step brings that.`;
  if (namesInErrors(output).some(isFeature) || MISSING_PAGE.test(output)) return undefined;
  const obstacle = findObstacle(1, output.split('\n'), 0);
  if (obstacle?.cause === 'service' || obstacle?.cause === 'docker')
    return 'It reaches no server. Only the services of the environment run, so it must start the application itself.';
  if (messagePattern('missingSetting').test(output)) return 'It lacks a setting.';
  const isEarly = hasRunnerMessage('failedFixture', output) || hasRunnerMessage('unloadedFile', output);
  return isEarly ? 'It fails before its first case begins.' : undefined;
}

/** @param name such as `app` or `app.models` */
function hasModule(paths: readonly string[], name: string): boolean {
  const wanted = name.replaceAll('.', '/');
  return paths.some((path) =>
    [path, path.replace(/^(?:src|lib)\//, '')].some(
      (each) => withoutEnding(each) === wanted || each.startsWith(`${wanted}/`),
    ),
  );
}
