/** What the finished projects of a repository hand down to later work. */
import { type acceptance, type project } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type ForgeRepository } from '@whoosh/forge';
import { FILE_NAMES } from '@whoosh/repository-rules/plans';
import { beginningOf } from '@whoosh/stdx';
import { type NotNull } from 'kysely';

const GUARDS_MAX = 100;
/** Newer projects come first. Agents read the rest in their checkout. */
const DECISIONS_CHARACTERS_MAX = 24_000;

/** Newest first. */
export function listGuards(db: Connection, repositoryId: string): Promise<acceptance.Guard[]> {
  return db
    .selectFrom('briefs')
    .innerJoin('tasks', 'tasks.id', 'briefs.task_id')
    .select(['tasks.number as brief', 'briefs.folder'])
    .where('tasks.repository_id', '=', repositoryId)
    .where('briefs.is_guard', '=', true)
    .where('briefs.folder', 'is not', null)
    .orderBy('briefs.ended_at', 'desc')
    .limit(GUARDS_MAX)
    .$narrowType<{ brief: NotNull; folder: NotNull }>()
    .execute();
}

/** The files on the branch decide, because people edit and delete them. */
export async function readFinishedProjects(
  { db, remote }: { readonly db: Connection; readonly remote: ForgeRepository },
  repositoryId: string,
  branch: string,
): Promise<project.FinishedProject[]> {
  const found: project.FinishedProject[] = [];
  let room = DECISIONS_CHARACTERS_MAX;
  for (const guard of await listGuards(db, repositoryId)) {
    const [record, tests] = await Promise.all(
      [FILE_NAMES.seminal_decision_record, FILE_NAMES.gate_tests].map(([name]) =>
        remote.branches.findFile(`${guard.folder}/${name}`, branch),
      ),
    );
    if (record === undefined && tests === undefined) continue;
    const text = record ?? '';
    const decisions = beginningOf(text, room) + (text.length > room ? '\n[The file has the rest.]' : '');
    room = Math.max(0, room - text.length);
    found.push({ ...guard, decisions, has_tests: tests !== undefined });
  }
  return found;
}
