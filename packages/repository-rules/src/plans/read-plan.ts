import { cleanFile } from '@whoosh/stdx';
import { type GateTests, readGateTests } from './gate-tests.ts';
import { readManifest } from './manifest.ts';
import { type DocumentKind, type Documents, type Plan, type Problem } from './plan.ts';
import { readSteps } from './steps.ts';

export interface PlanReading {
  /** May be executed only without problems. */
  readonly plan: Plan;
  readonly problems: readonly Problem[];
}

/** A missing document is no problem, so that each author can validate its own before the later ones exist. */
export function readPlan(documents: Documents): PlanReading {
  const manifest = readManifest(documents.kickoff_manifest);
  const steps = readSteps(documents.scaffold_plan);
  const gates = readGateTests(documents.gate_tests);
  const decisions = cleanFile(documents.seminal_decision_record ?? '');
  const plan = { ...manifest.value, ...steps.value, decisions, tests: gates.value.tests };
  // A broken manifest would make every reference to a criterion look wrong.
  const compared = (own: readonly string[], compare: () => string[]): readonly string[] =>
    own.length > 0 || manifest.problems.length > 0 ? own : compare();
  return {
    plan,
    problems: [
      ...about('kickoff_manifest', manifest.problems),
      ...about(
        'scaffold_plan',
        compared(steps.problems, () => stepProblems(plan)),
      ),
      ...about(
        'gate_tests',
        compared(gates.problems, () => testProblems(plan, gates.value)),
      ),
    ],
  };
}

function about(kind: DocumentKind, texts: readonly string[]): Problem[] {
  return texts.map((text) => ({ kind, text }));
}

function stepProblems({ form, steps, criteria }: Plan): string[] {
  if (form === 'list') return [];
  const ids = criteria.map(({ id }) => id);
  const served = new Set(steps.flatMap((step) => step.criteria));
  return [
    ...[...served].filter((id) => !ids.includes(id)).map(unknownCriterion),
    ...ids.filter((id) => !served.has(id)).map((id) => `No step serves the criterion ${id}.`),
  ];
}

function testProblems({ criteria }: Plan, { isExecutable, tests }: GateTests): string[] {
  if (!isExecutable) return [];
  const tested = new Set(tests.map(({ criterion }) => criterion));
  return [
    ...[...tested].filter((one) => !criteria.some(({ id }) => id === one)).map(unknownCriterion),
    ...criteria
      .filter(({ id, by_person: isByPerson }) => !isByPerson && !tested.has(id))
      .map(({ id }) => `The criterion ${id} has no test.`),
  ];
}

function unknownCriterion(id: string): string {
  return `It names the criterion ${id}, which the manifest does not have.`;
}
