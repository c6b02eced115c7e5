/** The scaffold plan: the steps, and the environment that it proposes for the repository. */
import { acceptance, text } from '@whoosh/contracts';
import { readRulesFile } from '../index.ts';
import { cleanFile } from '@whoosh/stdx';
import { stringify } from 'yaml';
import * as z from 'zod';
import { type Plan, type Reading, type Step } from './plan.ts';
import { readStepList } from './step-list.ts';
import { duplicates, listOf, readStructured } from './structured.ts';

export type Steps = Pick<Plan, 'form' | 'steps' | 'rulesFile'>;

/** The keys of `.whoosh.yaml` that a plan may propose. The others give rights, or choose who works. */
export const ENVIRONMENT_KEYS = [
  'tools',
  'install',
  'setup',
  'services',
  'env',
  'path',
  'checks',
  'preview',
] as const;

const StepId = z.preprocess(
  (id) => (typeof id === 'number' ? String(id) : id),
  z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_.-]{0,39}$/, 'write up to 40 letters, digits, "_", "." and "-"'),
);
const File = z.strictObject({
  structure: z.string().optional(),
  environment: z.partialRecord(z.enum(ENVIRONMENT_KEYS), z.unknown()).nullish(),
  steps: z
    .array(
      z.strictObject({
        id: StepId,
        title: text(acceptance.STEP_TITLE_CHARACTERS_MAX).trim().min(1),
        description: text(acceptance.STEP_DESCRIPTION_CHARACTERS_MAX).trim().min(1),
        depends_on: listOf(StepId, acceptance.STEPS_MAX),
        criteria: listOf(acceptance.CriterionId, acceptance.CRITERIA_MAX),
      }),
    )
    .min(1)
    .max(acceptance.STEPS_MAX),
});

/** Decides by the text, because an outside agent chooses the media type and the path. */
export function formOfSteps(source: string): Plan['form'] {
  const clean = cleanFile(source);
  const hasKey = /^steps[ \t]*:/m.test(clean) || /^\s*\{[^]*"steps"\s*:/.test(clean);
  if (!hasKey) return 'list';
  // A step of a list can quote a file with this key.
  return readStructured(clean, File).value === undefined && readStepList(clean).length > 0 ? 'list' : 'graph';
}

export function readSteps(source = ''): Reading<Steps> {
  if (formOfSteps(source) === 'list') {
    const steps = readStepList(cleanFile(source));
    return { value: { form: 'list', steps, rulesFile: null }, problems: limitProblems(steps) };
  }
  const { value, problems } = readStructured(source, File);
  if (value === undefined) return { value: { form: 'graph', steps: [], rulesFile: null }, problems };
  const steps = value.steps.map(({ depends_on: dependsOn, criteria, ...step }) => ({
    ...step,
    dependsOn: [...new Set(dependsOn)],
    criteria: [...new Set(criteria)],
  }));
  const environment = value.environment ?? {};
  const rulesFile = Object.keys(environment).length === 0 ? null : stringify(environment, { lineWidth: 0 });
  const rules = readRulesFile(rulesFile ?? '');
  return {
    value: { form: 'graph', steps, rulesFile },
    problems: [
      ...graphProblems(steps),
      ...(typeof rules === 'string' ? [`environment is no valid .whoosh.yaml: ${rules}.`] : []),
    ],
  };
}

function limitProblems(steps: readonly Step[]): string[] {
  const { STEPS_MAX, STEP_DESCRIPTION_CHARACTERS_MAX: CHARACTERS_MAX } = acceptance;
  if (steps.length > STEPS_MAX) return [`It has ${steps.length} steps, and the limit is ${STEPS_MAX}.`];
  return steps
    .filter(({ description }) => description.length > CHARACTERS_MAX)
    .map(({ id }) => `Step ${id} has more than ${CHARACTERS_MAX} characters.`);
}

function graphProblems(steps: readonly Step[]): string[] {
  const ids = steps.map(({ id }) => id);
  const problems = [
    ...duplicates(ids).map((id) => `Two steps have the id ${id}.`),
    ...steps.flatMap(({ id, dependsOn }) =>
      dependsOn
        .filter((other) => !ids.includes(other))
        .map((other) => `Step ${id} depends on ${other}, and no step has this id.`),
    ),
  ];
  if (problems.length > 0) return problems;
  const placed = new Set(layersOf(steps).flat());
  const left = steps.filter((step) => !placed.has(step)).map(({ id }) => id);
  return left.length === 0 ? [] : [`These steps can never start, because of a cycle: ${left.join(', ')}.`];
}

/** The steps that can run at the same time, in order. It leaves out those that can never start. */
export function layersOf<Node extends Pick<Step, 'id' | 'dependsOn'>>(steps: readonly Node[]): Node[][] {
  const layers: Node[][] = [];
  const placed = new Set<string>();
  for (;;) {
    const layer = steps.filter(
      ({ id, dependsOn }) => !placed.has(id) && dependsOn.every((on) => placed.has(on)),
    );
    if (layer.length === 0) return layers;
    for (const { id } of layer) placed.add(id);
    layers.push(layer);
  }
}
