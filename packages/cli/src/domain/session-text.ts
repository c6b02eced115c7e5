import type { gateway } from '@whoosh/contracts';

const NAMED_MAX = 20;

export function describeReach({ repositories }: Pick<gateway.Session, 'repositories'>): string {
  if (repositories === null) return 'all repositories';
  const named = repositories
    .slice(0, NAMED_MAX)
    .map(({ full_name: name, may_write: mayWrite }) => `${name} (${mayWrite ? 'write' : 'read'})`);
  const more = repositories.length - named.length;
  return `${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}` || 'no repository';
}
