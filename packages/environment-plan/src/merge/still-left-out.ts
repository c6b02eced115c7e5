import { withoutUsualPath } from '@whoosh/ecosystems';
import { type RepositoryView } from '../facts/ci/translate/job-facts.ts';
import { testSignature } from '../facts/ci/translate/roles.ts';
import { type LeftOut } from '../plan/plan.ts';
import { reachLine } from '../shell/reach.ts';
import { type Draft } from './draft.ts';

/** A command that one job cannot run is checked when another step runs it. Tests in another environment are then only a variant. */
export function stillLeftOut({ leftOut, setup, checks }: Draft, { folderAt }: RepositoryView): LeftOut[] {
  const lines = leftOut.some(({ signature }) => signature)
    ? [...setup, ...checks.flatMap((it) => it.lines)]
    : [];
  const running = new Set(lines.map((line) => testSignature(reachLine(line, folderAt))));
  return leftOut.map(({ signature = '', role, ...part }): LeftOut => {
    if (!running.has(signature) && !running.has(withoutUsualPath(signature)))
      return { ...part, ...(role && { role }) };
    return role === 'tests' && part.reason !== 'publishes' ? { ...part, role: 'variant' } : part;
  });
}
