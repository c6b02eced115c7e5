import { type proof, type work } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';

/** An earlier release has stored neither the comment nor the time. */
export interface StoredConsent extends work.Consent {
  readonly comment?: string;
  /** By the monitor's clock. */
  readonly at?: Instant;
}

interface Result {
  readonly at: Instant;
  readonly proof?: Pick<proof.Proof, 'weakened_again'> | undefined;
}

/** Returns one consent for each person. A consent for a file ends when a later result weakens its tests further. */
export function standingConsents(
  stored: readonly StoredConsent[],
  results: readonly Result[],
): work.Consent[] {
  const standing = ({ paths, at = 0 }: StoredConsent): string[] =>
    paths.filter(
      (path) =>
        !results.some((result) => result.at >= at && result.proof?.weakened_again?.files.includes(path)),
    );
  return [...Map.groupBy(stored, ({ by }) => by)]
    .map(([by, own]) => ({ by, paths: [...new Set(own.flatMap(standing))] }))
    .filter(({ paths }) => paths.length > 0);
}
