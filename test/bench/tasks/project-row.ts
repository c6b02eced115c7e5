import { layersOf } from '@whoosh/repository-rules/plans';
import { startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { type ScriptStep } from '../../projects/script.ts';
import { SCRIPTED_AGENT, ScriptedProject } from '../../projects/scripted-project.ts';
import { IS_SHORT, type Row, scaled } from '../row.ts';

/** A short task of a real coding agent. WHOOSH's own time is fixed, so a longer one gives a lower ratio. */
const STEP_SECONDS = scaled(120);
const AIM = 1.3;
const LAYERS = IS_SHORT ? ['a'] : ['a', 'b', 'c'];
const WIDTH = IS_SHORT ? [1] : [1, 2, 3];

/** Each step depends on all steps of the layer before it, and has a criterion of its own. */
function stepsOf(seconds: number): ScriptStep[] {
  return LAYERS.flatMap((layer, at) =>
    WIDTH.map((place) => ({
      id: `${layer}${place}`,
      depends_on: at === 0 ? [] : WIDTH.map((other) => `${LAYERS[at - 1]}${other}`),
      criteria: [`${layer}${place}`],
      sh: `sleep ${seconds}; touch ${layer}${place}.txt`,
    })),
  );
}

export const projectGraph: Row = {
  name: 'M13',
  subject: 'tasks',
  method: `Nine steps in three layers, on a project branch. Each has an agent that needs ${STEP_SECONDS} s, a reviewer, checks and a tested merge. The trial of the result follows. The critical path is the agents' own time.`,
  async measure() {
    await using whoosh = await startWhoosh({ env: SCRIPTED_AGENT, inOneProcess: IS_SHORT });
    const project = await ScriptedProject.create(whoosh, 'layers');
    const steps = stepsOf(STEP_SECONDS);
    const criteria = Object.fromEntries(steps.map(({ id }) => [id, `test -e ${id}.txt`]));
    await project.open({ criteria, steps }, { hasProjectBranch: true });
    await project.mergePlan();
    const startedMs = performance.now();
    for (const { id } of steps)
      await project.when(`${id} is merged`, (brief) =>
        brief.steps.some((step) => step.id === id && step.status === 'merged'),
      );
    await project.when('a result', ({ result }) => result?.state === 'open');
    const seconds = (performance.now() - startedMs) / 1_000;

    const turns = await project.turns();
    const secondsOf = ({ id }: { readonly id: string }): number =>
      turns
        .filter(({ title }) => title === `Build ${id}`)
        .reduce((sum, { startedAt, endedAt }) => sum + (endedAt - startedAt) / 1_000, 0);
    const layers = layersOf(steps.map(({ id, depends_on: dependsOn = [] }) => ({ id, dependsOn })));
    const path = layers.reduce((sum, layer) => sum + Math.max(...layer.map(secondsOf)), 0);
    const line = steps.reduce((sum, step) => sum + secondsOf(step), 0);
    return {
      lines: [
        {
          what: 'project: plan merged → result ready',
          figure: seconds,
          unit: 's',
          baseline: { what: 'critical path', figure: path },
          aim: { ratioMax: AIM },
        },
      ],
      figures: { seconds: Math.round(seconds), ratio: Math.round((seconds / path) * 100) / 100 },
      baseline: { critical_path_s: Math.round(path), in_a_line_s: Math.round(line) },
    };
  },
};
