import { briefs, type Principal } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { type Documents, writeGateTests } from '@whoosh/repository-rules/plans';
import { type GiteaPull, until } from '@whoosh/testkit';
import { playCouncil, type PlayedCouncil } from './running-council.ts';
import { type EnvironmentOptions, REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

export const FOLDER = 'docs/kickoff/1-links';
export const BRIEF = {
  title: 'Design Brief: Links',
  body: '- It shortens links.',
  labels: ['chorus-entrypoint'],
};

/** A plan with one step and one test file for each name. */
export function planOf(...names: string[]): Documents {
  const criteria = names.map((name) => ({ id: name, text: `It can ${name}.` }));
  const steps = names.map((name) => ({
    id: name,
    title: `Build ${name}`,
    description: 'Build it.',
    criteria: [name],
  }));
  return {
    kickoff_manifest: JSON.stringify({
      criteria,
      assumptions: ['Links are public.'],
      open_questions: ['Do links expire?'],
    }),
    seminal_decision_record: '# Decisions\n',
    scaffold_plan: JSON.stringify({ environment: { checks: ['make check'] }, steps }),
    gate_tests: writeGateTests(
      names.map((name) => ({ criterion: name, run: `sh ${FOLDER}/acceptance/${name}.sh` })),
      Object.fromEntries(names.map((name) => [`${name}.sh`, `./links ${name}\n`])),
    ),
  };
}

export interface PlanningEnvironment extends WorkEnvironment {
  readonly council: PlayedCouncil;
  /** A member of a council of this task. */
  member(taskId: string): Principal;
  input(): Promise<briefs.PlanningInput>;
  brief(): Promise<briefs.BriefView>;
  /** Waits for a comment with this text, and returns it. */
  said(number: number, text: string): Promise<string>;
  /** Waits for the reaction of WHOOSH to a comment. */
  reaction(commentId: number): Promise<string>;
  pull(number: number): Promise<GiteaPull>;
  /** The paths of the files on a branch. */
  files(branch: string): Promise<string[]>;
  /** Opens the brief, and waits for the pull request 2 with this plan. */
  openPlan(documents: Documents): Promise<void>;
}

export async function openPlanning(options?: EnvironmentOptions): Promise<PlanningEnvironment> {
  const work = await openWorkEnvironment(options);
  const { bus, dev } = work.environment;
  const on: PlanningEnvironment = {
    ...work,
    council: playCouncil(work),
    member(taskId) {
      const id = `01890a5d-ac96-774b-bcce-${String(work.seats.size).padStart(12, '0')}`;
      work.seats.set(id, agentSeat({ owner_kind: 'council', task_id: taskId, round: 0, role: 'eng-lead' }));
      return { kind: 'agent', id: 'lead-1', role: 'agent', deployment_id: id, generation: 1 };
    },
    async input() {
      const { id } = await work.task();
      return bus.call(briefs.getPlanningInput, { id }, { principal: on.member(id) });
    },
    brief: async () => bus.call(briefs.getBrief, { id: (await work.task()).id }),
    said: (number, text) =>
      untilInForge(async () => (await work.comments(number)).find((body) => body.includes(text)), {
        describe: `"${text}" on #${number}`,
      }),
    reaction: (id) =>
      untilInForge(async () => (await dev.reactions(REPO, { comment: id }))[0], { describe: 'the reaction' }),
    pull: (number) => dev.pull(REPO, number),
    async files(branch) {
      const paths = await dev.paths(REPO, (await dev.tipOf(REPO, branch))!);
      return paths.map((path) => path.replace(`${FOLDER}/`, '')).toSorted();
    },
    async openPlan(documents) {
      await dev.createIssue(REPO, BRIEF);
      await on.council.complete({ documents });
      await until(async () => (await work.task()).pull_request?.state === 'open', { describe: 'the plan' });
    },
  };
  return on;
}
