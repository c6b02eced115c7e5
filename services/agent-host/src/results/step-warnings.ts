/** What a person must do or know before a step of a project is deployed. WHOOSH can merge it unread, so the result repeats this. */
import { pathList } from '@whoosh/stdx';

const MIGRATION = /(?:^|\/)(?:migrations?|db\/migrate|alembic\/versions)\/(?!.*(?:__\.\w+|\.md)$)/i;

/** @param added the new files of the step */
export function stepWarnings(added: readonly string[], ofAgent: readonly string[] = []): string[] {
  const migrations = added.filter((path) => MIGRATION.test(path));
  return [
    ...(migrations.length === 0
      ? []
      : [`A new migration must run when you deploy: ${pathList(migrations)}.`]),
    ...ofAgent.filter((text) => text.trim() !== '').map((text) => `The agent warns: ${text.trim()}`),
  ];
}
