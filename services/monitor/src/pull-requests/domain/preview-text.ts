/** The pictures that the agent host has taken. */
import { previews } from '@whoosh/contracts';
import {
  CELL,
  codeBlock,
  codeSpan,
  foldedSection,
  sanitizeLine,
  shortCommit,
} from '@whoosh/pull-request-text';

const PAGES_SHOWN_MAX = 2;
const DEVICE_WORDS: Readonly<Record<previews.Device, string>> = { desktop: 'Desktop', phone: 'Phone' };

/** Empty without a preview. */
export function previewText(preview: previews.Preview | undefined): string {
  if (preview === undefined) return '';
  const { commit, base, problem, base_problem: ofBase, pages, blocked, left_out: leftOut } = preview;
  if (problem) return `**No pictures.** ${describeProblem(problem)}`;
  const all = pages.map(figure);
  const rest = all.slice(PAGES_SHOWN_MAX);
  const compared = base === undefined || ofBase ? '' : `the base ${shortCommit(base)} and `;
  return [
    ...pages.flatMap(findings),
    all.length > 0 && `Pictures by WHOOSH, of ${compared}commit ${shortCommit(commit)}:`,
    ...all.slice(0, PAGES_SHOWN_MAX),
    rest.length > 0 && foldedSection(`${rest.length} more`, rest.join('\n\n')),
    ofBase && `The base has no pictures. ${describeProblem(ofBase)}`,
    pages.some(({ after }) => after.is_cut) && 'The pictures of a long page end after two screens.',
    blocked && `The browser opens only the application, so it has loaded nothing from ${list(blocked)}.`,
    leftOut &&
      `No pictures of ${list(leftOut)}: WHOOSH opens up to ${previews.PAGES_MAX} paths, such as \`/cart\`.`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

function figure({ path, before, after }: previews.Page): string {
  const name = code(path);
  const { DEVICES } = previews;
  const note = before?.problem === undefined ? '' : `\n\n${name} before: ${line(before.problem)}`;
  const isSame = DEVICES.every((device) => before?.[device] === after[device]);
  if (before && hasPictures(before) && !isSame) {
    const rows = DEVICES.map((device) => [
      picture(before[device], `${DEVICE_WORDS[device]}, before`),
      picture(after[device], `${DEVICE_WORDS[device]}, after`),
    ]);
    return halves([['Before', 'After'].map((side) => `**${side}:** ${code(path)}`), ...rows]) + note;
  }
  if (!hasPictures(after)) return '';
  const alone = table(
    DEVICES.map((device) => `${DEVICE_WORDS[device]}: ${CELL.name(path)}`),
    [DEVICES.map((device) => picture(after[device], DEVICE_WORDS[device]))],
  );
  return alone + (isSame ? `\n\nThe pictures of ${name} are **the same before and after**.` : note);
}

/** These stand above the pictures, which fill several screens. */
function findings({ path, before, after, errors }: previews.Page): string[] {
  const name = code(path);
  return [
    ...(after.problem === undefined ? [] : [`**Problem of ${name}:** ${line(after.problem)}`]),
    ...(errors.length === 0
      ? []
      : [`**${before ? 'New errors' : 'Errors'} in the console** of ${name}:`, codeBlock(errors.join('\n'))]),
  ];
}

function describeProblem({ text, output }: previews.Problem): string {
  return line(text) + (output ? `\n\n${foldedSection('The end of the output', codeBlock(output))}` : '');
}

function hasPictures(view: previews.View): boolean {
  return previews.DEVICES.some((device) => view[device] !== undefined);
}

function picture(id: string | undefined, caption: string): string {
  return id === undefined ? 'No picture' : `![${caption}](/attachments/${id})`;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => ':--'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** The columns of a Markdown table differ in width, which would scale the two pictures differently. */
function halves(rows: readonly (readonly string[])[]): string {
  const cell = (markdown: string) => `<td width="50%" valign="top">\n\n${markdown}\n\n</td>`;
  return `<table>${rows.map((cells) => `<tr>${cells.map(cell).join('')}</tr>`).join('')}</table>`;
}

function code(text: string): string {
  return codeSpan(text, previews.TEXT_CHARACTERS_MAX);
}

function line(text: string): string {
  return sanitizeLine(text, previews.TEXT_CHARACTERS_MAX);
}

function list(items: readonly string[]): string {
  return items.map(code).join(', ');
}
