/** What people have added to a brief while it was planned. Councils, steps, reviewers and trials read it after the brief. */
import { type project } from '@whoosh/contracts';
import { delimit } from '@whoosh/stdx';

export function preferencesSection({
  question,
  comments = [],
}: Pick<project.ProjectWork, 'question' | 'comments'>): string[] {
  const texts = [
    ...(question === undefined ? [] : [questionText(question)]),
    ...comments.map(({ author, path, body }) => `${author}${path === null ? '' : `, on ${path}`}: ${body}`),
  ];
  if (texts.length === 0) return [];
  const note =
    comments.length === 0 ? '' : ' The plan has taken up these comments, and may have changed since.';
  return [
    `# Added to the brief\n\nThis belongs to the brief, and settles what it leaves open.${note}\n\n${delimit('added', texts.join('\n\n'))}`,
  ];
}

/** A reply such as "yes" needs the proposal. */
function questionText({ text, proposal, answer }: project.SettledQuestion): string {
  return answer === null
    ? `The council asked: ${text}\nNobody replied, so its proposal holds: ${proposal}`
    : `The council asked: ${text} (It proposed: ${proposal})\nThe person decided: ${answer}`;
}
