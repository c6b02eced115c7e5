import { type work } from '@whoosh/contracts';
import { delimit, excerpt } from '@whoosh/stdx';

const PLACES_CHARACTERS_MAX = 8_000;
const ADVICE = {
  reviewer: 'Read these places with care. A missing test alone is no blocking finding.',
  executor: 'Where your work in this round touches one of them, test it, remove it, or say why it stays.',
} as const;

/** The places of the last submitted commit that no test needs, if their search has finished. */
export function untestedPrompt(
  { rounds }: Pick<work.TaskWork, 'rounds'>,
  reader: keyof typeof ADVICE,
): string[] {
  const head = rounds.findLast(({ outcome }) => outcome === 'done')?.head;
  const places = rounds.findLast((round) => round.head === head && round.untested)?.untested?.places ?? [];
  if (places.length === 0) return [];
  const rows = places.map(({ path, line, kind, code }) => `- ${path}:${line} (${kind}): ${code}`);
  return [
    `# Changes that no test needs\n\nWHOOSH has taken back each of these parts of commit ${head}, and no test has noticed. ${ADVICE[reader]}\n\n${delimit('places', excerpt(rows.join('\n'), PLACES_CHARACTERS_MAX))}`,
  ];
}
