/** Where the documents of a plan are in the repository. */
import { readGateTests, TESTS_FOLDER, writeGateTests } from './gate-tests.ts';
import { type DocumentKind, type Documents } from './plan.ts';
import { formOfSteps } from './steps.ts';

/** Has the folders of all plans of a repository. */
export const PLANS_FOLDER = 'docs/kickoff';

/** Whether a path belongs to a plan, or takes the place of their folder. Case is ignored, as some file systems do. */
export function isPlanFile(path: string): boolean {
  return `${path.toLowerCase()}/`.startsWith(`${PLANS_FOLDER}/`);
}

/** In the folder of the plan. The second name is that of a document which is only text. */
export const FILE_NAMES = {
  kickoff_manifest: ['kickoff-manifest.json'],
  seminal_decision_record: ['seminal-decision-record.md'],
  scaffold_plan: ['scaffold-plan.yaml', 'scaffold-plan.md'],
  gate_tests: ['gate-tests.yaml', 'gate-tests.feature'],
} as const satisfies Record<DocumentKind, readonly string[]>;

export interface PlanFile {
  readonly path: string;
  readonly content: string;
}

/** The files for these artifacts, without `.whoosh.yaml`. */
export function planFiles(folder: string, artifacts: Documents): PlanFile[] {
  const { kickoff_manifest: manifest, seminal_decision_record: decisions } = artifacts;
  const { scaffold_plan: steps = '', gate_tests: gates } = artifacts;
  const { value, problems } = readGateTests(gates);
  const isSplit = Object.keys(value.files).length > 0 && problems.length === 0;
  const named: (readonly [string, string | undefined])[] = [
    [FILE_NAMES.kickoff_manifest[0], manifest],
    [FILE_NAMES.seminal_decision_record[0], decisions],
    [FILE_NAMES.scaffold_plan[formOfSteps(steps) === 'graph' ? 0 : 1], artifacts.scaffold_plan],
    [FILE_NAMES.gate_tests[value.isExecutable ? 0 : 1], isSplit ? writeGateTests(value.tests) : gates],
    ...Object.entries(value.files).map(([path, content]) => [`${TESTS_FOLDER}/${path}`, content] as const),
  ];
  return named.flatMap(([name, content]) =>
    content === undefined ? [] : [{ path: `${folder}/${name}`, content }],
  );
}
