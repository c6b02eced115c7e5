/** The texts of an agent's review: a comment for each finding with a place, and the verdict with all other findings. */
import { type work } from '@whoosh/contracts';
import { type NewLineComment } from '@whoosh/forge';
import { sanitizeLine, sanitizeMarkdown } from '@whoosh/pull-request-text';
import { code } from '../../../base/domain/markdown.ts';
import { folded } from '../../domain/pull-request-text.ts';
import { hasPlace, type Place, placeOf } from '../../domain/review-place.ts';

export interface ReviewResult {
  readonly outcome: work.RoundRecord['outcome'];
  readonly agent: string;
  readonly summary: string;
  readonly findings: readonly work.Finding[];
}

/** @param files the text of the files that the findings name, at the reviewed commit */
export function reviewTexts(
  { outcome, agent, summary, findings }: ReviewResult,
  files: ReadonlyMap<string, string>,
  table = '',
): { readonly body: string; readonly comments: NewLineComment[] } {
  const comments: NewLineComment[] = [];
  const rows: string[] = [];
  for (const finding of findings) {
    const place = placeOf(finding);
    if (place !== undefined && hasPlace(files.get(place.path), place)) comments.push(onLine(finding, place));
    else rows.push(inText(finding));
  }
  const verdict = outcome === 'approved' ? 'No blocking defect found' : 'Changes needed';
  const parts = [
    `**${verdict}** (review by ${code(agent)})`,
    table,
    folded(sanitizeMarkdown(summary)),
    rows.join('\n'),
  ];
  return { body: parts.filter((part) => part !== '').join('\n\n'), comments };
}

function onLine({ blocking, text }: work.Finding, place: Place): NewLineComment {
  return {
    ...place,
    side: 'new',
    body: `**${blocking ? 'Blocking' : 'Optional'}**\n\n${sanitizeMarkdown(text)}`,
  };
}

function inText({ path, line, blocking, text }: work.Finding): string {
  const place = path === null ? '' : `${code(line === null ? path : `${path}:${line}`)}: `;
  return `- ${blocking ? '**Blocking:** ' : ''}${place}${sanitizeLine(text, Number.POSITIVE_INFINITY)}`;
}
