import { type Forge, type Issue } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';

/** The clocks of Gitea and this machine can differ by less than this. */
const CLOCK_DIFFERENCE_MS = 3_600_000;

/**
 * Finds issues that WHOOSH has created, although the response was lost or the monitor stopped before it stored the number.
 *
 * @param since no issue is older, by the clock of this machine
 * @param markers the text of each issue ends with one of them. The result has the issues by their marker
 */
export async function findOwnIssues(
  forge: Forge,
  giteaId: number,
  { since, markers }: { readonly since: Instant; readonly markers: readonly string[] },
): Promise<ReadonlyMap<string, Issue>> {
  const found = new Map<string, Issue>();
  const own = await forge.getOwnUser();
  // Everybody can write the marker, so the author must match too.
  if (own === undefined) return found;
  for await (const { issues } of forge
    .repository(giteaId)
    .issues.list({ since: since - CLOCK_DIFFERENCE_MS }))
    for (const issue of issues) {
      const text = issue.body.trimEnd();
      const marker = markers.find((each) => text.endsWith(each));
      if (marker !== undefined && issue.author?.id === own.id) found.set(marker, issue);
    }
  return found;
}
