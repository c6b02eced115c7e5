/** Runs the acceptance tests of a project plan before any member or person judges it. */
import { type acceptance } from '@whoosh/contracts';
import { PLANS_FOLDER, type Problem, type TriedTests } from '@whoosh/repository-rules/plans';
import { readGit, type Workspace } from '@whoosh/workspace';
import { hasNoCode } from '@whoosh/workspace/domain';
import { doubtAbout, namesInErrors, type TestFacts } from './domain/test-doubts.ts';

/** A test can start the application, and then fails at once. */
const TEST_WITHIN_MS = 60_000;
const ALL_TESTS_WITHIN_MS = 180_000;
const DEFINITIONS = 'class|def|function|func|fn|const|let|var|type|interface|struct|model|table';

/** @param paths the files of the repository */
export async function tryTests(
  workspace: Workspace,
  tests: readonly acceptance.AcceptanceTest[],
  { paths, ...facts }: Omit<TestFacts, 'application'> & { readonly paths: readonly string[] },
): Promise<{ doubts: Problem[]; tried: TriedTests }> {
  const isPrepared = !hasNoCode(paths) && workspace.steps.every(({ status }) => status !== 'failed');
  const limit = AbortSignal.timeout(ALL_TESTS_WITHIN_MS);
  const lines = [...new Set(tests.map(({ run }) => run))];
  const texts: string[] = [];
  const tried = { ...untried(tests) };
  for (const [at, run] of lines.entries()) {
    if (limit.aborted) {
      texts.push(`The time was over before ${JSON.stringify(lines.slice(at))}. Run these tests yourself.`);
      break;
    }
    const options = { label: 'before its step is built', timeoutMs: TEST_WITHIN_MS };
    const { exitCode, wholeOutput: output } = await workspace.run('acceptance test', run, options);
    const application = isPrepared
      ? { paths, defined: await findDefined(workspace, namesInErrors(output)) }
      : undefined;
    const text = doubtAbout({ run, exitCode, output }, { ...facts, application });
    if (text !== undefined) texts.push(text);
    if (exitCode === 0) tried.passing += 1;
    else tried[text === undefined ? 'failing' : 'broken'] += 1;
  }
  return { doubts: texts.map((text) => ({ kind: 'gate_tests', text })), tried };
}

export function untried(tests: readonly acceptance.AcceptanceTest[]): TriedTests {
  return { all: new Set(tests.map(({ run }) => run)).size, failing: 0, passing: 0, broken: 0 };
}

async function findDefined(workspace: Workspace, names: readonly string[]): Promise<string[]> {
  const defined: string[] = [];
  for (const name of names) {
    const pattern = `(^|[^a-z_])(${DEFINITIONS}) +"?${name}([^a-z0-9_]|$)|^${name} *=`;
    const search = ['grep', '-qIiE', pattern, '--', `:!${PLANS_FOLDER}`, ':!*.md'];
    // Without a match, git fails.
    await readGit(workspace, search).then(
      () => defined.push(name),
      () => undefined,
    );
  }
  return defined;
}
