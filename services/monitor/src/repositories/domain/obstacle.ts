import { type Repository as ForgeView } from '@whoosh/forge';

/** Why a repository can get no pull request of WHOOSH, and what to do. Undefined when it can. */
export function findObstacle({
  isMirror,
  isArchived,
  hasPullRequests,
  canPush,
}: Pick<ForgeView, 'isMirror' | 'isArchived' | 'hasPullRequests' | 'canPush'>): string | undefined {
  if (isMirror)
    return 'This repository is a mirror, so nobody can push to it. Use the original, or convert this one to a regular repository in its settings.';
  if (isArchived) return 'This repository is archived. Unarchive it in its settings.';
  if (!hasPullRequests)
    return 'Pull requests are turned off in this repository. Turn them on in its settings.';
  if (!canPush) return 'The user of WHOOSH may not push to this repository. Give it write access.';
  return undefined;
}
