import { faultsOf, type Row } from '../row.ts';
import { startUp } from '../systems/start-command.ts';
import { startTeamGitea, type TeamGitea } from '../systems/team-gitea.ts';
import { type Cost, costPerTask, TASKS } from './processor-time-row.ts';

const AIM = { ratioMax: 1.1 };

async function costWith(gitea: TeamGitea, mode: 'on' | 'off'): Promise<Cost> {
  await using whoosh = await startUp({ gitea, env: { WHOOSH_SANDBOX: mode } });
  return await costPerTask(whoosh, `sandbox-${mode}`);
}

export const sandboxCost: Row = {
  name: 'M17',
  subject: 'tasks',
  method: 'As M14, with and without the sandbox.',
  async measure() {
    await using gitea = await startTeamGitea();
    const [on, off] = [await costWith(gitea, 'on'), await costWith(gitea, 'off')];
    return {
      lines: [
        {
          what: 'sandbox: processor time per task',
          figure: on.processorMs,
          unit: 'ms',
          baseline: { what: 'off', figure: off.processorMs },
          aim: AIM,
        },
        {
          what: `sandbox: ${TASKS} tasks at once`,
          figure: on.seconds,
          unit: 's',
          baseline: { what: 'off', figure: off.seconds },
          aim: AIM,
        },
      ],
      figures: { tasks: TASKS, processor_ms: on.processorMs, seconds: on.seconds },
      baseline: { processor_ms: off.processorMs, seconds: off.seconds },
      faults: faultsOf({ 'doubled pull requests': on.doubled }),
    };
  },
};
