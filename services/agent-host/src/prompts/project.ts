/** What the executor and the reviewer of a step read about its project. */
import { type project, type work } from '@whoosh/contracts';
import { delimit, excerpt, oneLine } from '@whoosh/stdx';
import { correctionSections } from './correction.ts';
import { preferencesSection } from './preferences.ts';

const BRIEF_CHARACTERS_MAX = 50_000;
const DECISIONS_CHARACTERS_MAX = 25_000;
const CRITERIA_CHARACTERS_MAX = 20_000;
/** This limit applies to each group of steps. */
const STEPS_CHARACTERS_MAX = 24_000;

const WARNINGS =
  'If a person must do something to deploy this step, such as set a variable or change a database by hand, add `"warnings": ["…"]` to each of your results. WHOOSH itself names new files of migrations.';

const GROUPS: readonly { readonly of: readonly project.StepStatus[]; readonly text: string }[] = [
  {
    of: ['merged', 'unchanged'],
    text: 'These steps are finished. Build on their work, and keep it working:',
  },
  {
    of: ['skipped', 'failed'],
    text: 'These steps were skipped or have failed, so their work is missing. This step does only as much of it as it cannot do without, and its summary says so:',
  },
  {
    of: ['in_work', 'in_review'],
    text: 'Other agents work on these steps at the same time, so the checkout lacks their changes. This step stays out of their files where it can, and keeps its changes to shared files small:',
  },
  { of: ['waiting'], text: 'These steps follow. Their work is no part of this step:' },
];

/**
 * These sections follow the task. A task that is no step has none.
 *
 * @param namesTests an executor reads the commands of the tests in its rules instead
 */
export function projectPrompt(
  { project: known, body }: Pick<work.TaskWork, 'project' | 'body'>,
  namesTests = false,
): string[] {
  if (known === undefined) return [];
  const { brief, folder, decisions } = known;
  const place = folder === '' ? '' : ` The plan and its tests are in \`${folder}\`.`;
  return [
    `# The project\n\nThe order is one step of a project, which issue ${brief.number} describes. The following texts explain the task: they say how its result must behave and fit in. They add no work to it.${place}`,
    briefSection(known),
    ...preferencesSection(known),
    ...(decisions.trim() === ''
      ? []
      : [
          `# The decisions of the plan\n\nAll steps follow them.\n\n${delimit('decisions', excerpt(decisions, DECISIONS_CHARACTERS_MAX))}`,
        ]),
    ...scopeSection(known),
    ...criteriaSection(known, body, namesTests),
    ...otherCriteriaSection(known),
    ...stepsSection(known),
    ...correctionSections(known, !namesTests),
    ...(namesTests ? [] : [WARNINGS]),
  ];
}

function briefSection({ brief: { title, body } }: Pick<project.ProjectWork, 'brief'>): string {
  return `# The brief\n\n${delimit('brief', excerpt(`# ${title}\n\n${body}`, BRIEF_CHARACTERS_MAX))}`;
}

export function scopeSection({
  assumptions = [],
  out_of_scope: outOfScope = [],
}: project.ProjectWork): string[] {
  const rows = [
    ...assumptions.map((text) => `- Assumed: ${oneLine(text)}`),
    ...outOfScope.map((text) => `- Out of scope: ${oneLine(text)}`),
  ];
  return rows.length === 0 ? [] : [`# The limits of the plan\n\n${delimit('limits', rows.join('\n'))}`];
}

/** An early step often has no criterion of its own, but later ones depend on how it behaves. */
function otherCriteriaSection({ criteria, own_criteria: own }: project.ProjectWork): string[] {
  const others = criteria.filter(({ id }) => !own.includes(id));
  if (others.length === 0) return [];
  const charactersMax = Math.floor(CRITERIA_CHARACTERS_MAX / others.length);
  const rows = others.map(({ id, text }) => excerpt(`- ${id}: ${oneLine(text)}`, charactersMax));
  return [
    `# The criteria of other steps\n\nThis step need not complete them, but what it builds must agree with them.\n\n${delimit('criteria', rows.join('\n'))}`,
  ];
}

/** The section leaves out what the task says already. */
function criteriaSection(
  { criteria, own_criteria: own, steps, acceptance }: project.ProjectWork,
  order: string,
  namesTests: boolean,
): string[] {
  const rows = criteria
    .filter(({ id }) => own.includes(id))
    .flatMap(({ id, text, by_person: isByPerson }) => {
      const sharing = steps.filter(
        (step) => step.criteria.includes(id) && !['merged', 'unchanged', 'dropped'].includes(step.status),
      );
      const isInOrder = order.split('\n').some((line) => line.includes(id) && line.includes(oneLine(text)));
      const notes = [
        ...(isByPerson && !isInOrder ? ['  A person judges it.'] : []),
        ...(sharing.length === 0
          ? []
          : [
              `  It also needs step ${sharing.map(({ step }) => step).join(', ')}, so it may not be met yet.`,
            ]),
        ...(acceptance?.tests ?? [])
          .filter(({ criterion }) => namesTests && criterion === id)
          .map(({ run }) => `  Test: ${run}`),
      ];
      if (!isInOrder) return [`- ${id}: ${oneLine(text)}`, ...notes];
      return notes.length === 0 ? [] : [`- ${id}: see the task.`, ...notes];
    });
  if (rows.length === 0) return [];
  return [
    `# The criteria of this step\n\n${namesTests ? 'A test runs in the root of the checkout, and passes with exit code 0.\n\n' : ''}${delimit('criteria', excerpt(rows.join('\n'), CRITERIA_CHARACTERS_MAX))}`,
  ];
}

function stepsSection({ steps }: project.ProjectWork): string[] {
  const groups = GROUPS.flatMap(({ of, text }) => {
    const members = steps.filter(({ status }) => of.includes(status));
    // Each step keeps its title, however long the summaries before it are.
    const charactersMax = Math.floor(STEPS_CHARACTERS_MAX / members.length);
    const rows = members.map(({ step, title, status, description, summary = description }) => {
      const told = summary === undefined ? '' : `\n  ${oneLine(summary)}`;
      return excerpt(`- Step ${step} (${status.replace('_', ' ')}): ${oneLine(title)}${told}`, charactersMax);
    });
    return rows.length === 0 ? [] : [`${text}\n\n${delimit('steps', rows.join('\n'))}`];
  });
  return groups.length === 0 ? [] : [['# The other steps', ...groups].join('\n\n')];
}
