/** Decides who hears that an acceptance test is wrong: the council of a running project, or a person for a finished one. */
import { type project, type work } from '@whoosh/contracts';
import { FILE_NAMES } from '@whoosh/repository-rules/plans';
import { amendLine } from '../rules/guards.ts';
import { isHeldBack } from '../rules/protected-files.ts';
import { type RepositoryRules } from '../rules/repository-rules.ts';
import { type ExecutorAnswer } from './answer.ts';

interface Tests extends Pick<RepositoryRules, 'paths'> {
  readonly task: Pick<work.TaskWork, 'takes_wrong_tests'> & {
    readonly project?: Pick<project.ProjectWork, 'acceptance' | 'own_criteria'> | undefined;
  };
  readonly guards: readonly project.FinishedProject[];
}

/** Returns the fields that differ from an ordinary question. Agents also name a test by its file, or not at all. */
export function describeWrongTest(
  { criteria, summary }: Pick<ExecutorAnswer, 'criteria' | 'summary'>,
  { task, guards, paths }: Tests,
): { readonly wrong_tests?: string[]; readonly summary?: string } {
  if (criteria === undefined) return {};
  const briefs = new Set(criteria.map((name) => Number(/#(\d+)/.exec(name)?.[1])));
  const named = guards.filter(
    ({ brief, folder }) => briefs.has(brief) || criteria.some((name) => name.startsWith(`${folder}/`)),
  );
  const tested = [...new Set(task.project?.acceptance?.tests.map(({ criterion }) => criterion))];
  if (named.length === 0 && tested.length > 0) {
    const words = criteria.flatMap((name) => [name, ...name.split(/\W+/)]);
    const ids = [words, summary.split(/\W+/), task.project?.own_criteria ?? []]
      .map((wanted) => tested.filter((id) => wanted.includes(id)))
      .find((found) => found.length > 0);
    return task.takes_wrong_tests === true ? { wrong_tests: ids ?? tested } : {};
  }
  const questions = (named.length > 0 ? named : guards).flatMap((guard) => {
    const lead = `This task contradicts an acceptance test of the finished project #${guard.brief}.`;
    if (isHeldBack(`${guard.folder}/${FILE_NAMES.gate_tests[0]}`, { paths }))
      return `${lead} \`paths.protected\` names it, so edit it yourself in \`${guard.folder}\`, or say that the test stays.`;
    if (guard.amended_by !== undefined) return [];
    return `${lead} If the test must stay, say so. To let the agent change or retire it in this task, write this line in a comment in Gitea:\n\n\`\`\`\n${amendLine(guard)}\n\`\`\``;
  });
  return questions.length === 0 ? {} : { summary: [...questions, `The agent says: ${summary}`].join('\n\n') };
}
