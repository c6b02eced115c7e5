/** The commit statuses that a branch protection can require. */
import { type CommitStatus } from '@whoosh/forge';
import { sanitizeLine } from '../../comments/domain/sanitize.ts';
import { type Evidence } from './evidence.ts';
import { PLAIN } from './inline-text.ts';
import { checksVerdict, proofVerdict, reviewVerdict, weakenedVerdict, worstOf } from './verdicts.ts';

const DESCRIPTION_CHARACTERS_MAX = 250;

/** @param url of the pull request */
export function commitStatuses(evidence: Evidence, url: string): CommitStatus[] {
  const [proof, weakened] = [proofVerdict(evidence, PLAIN), weakenedVerdict(evidence, PLAIN)];
  const count = evidence.proof?.weakened.length ?? 0;
  const removal = { state: weakened.state, lines: [`Tests removed or weakened: ${count}`] };
  const verdicts = {
    'whoosh/checks': checksVerdict(evidence, PLAIN),
    'whoosh/proof': count === 0 ? proof : worstOf(removal, proof),
    'whoosh/review': reviewVerdict(evidence, PLAIN),
  };
  return Object.entries(verdicts).map(([name, { state, lines }]) => {
    return { name, state, description: sanitizeLine(lines.join('. '), DESCRIPTION_CHARACTERS_MAX), url };
  });
}
