/** Reads and writes councils with their seats, artifacts, votes and rounds. Only this service writes these tables. */
import { CallError } from '@whoosh/contracts';
import { type Connection, type DB, readSnapshot } from '@whoosh/db';
import { sha256Hex, uuidFromHash } from '@whoosh/stdx';
import { sql, type Transaction } from 'kysely';
import {
  type Answer,
  type ArtifactKind,
  type Council,
  type RoundRecord,
  type Vote,
  votesOn,
} from '../domain/council.ts';
import { ARTIFACT_COLUMNS, artifactRow, councilRow, fromRows, PLAN_OFFSET, seatRow } from './rows.ts';
import { type CarriedVote, isSameDocument } from '../domain/carried-votes.ts';

/** A person can reject an amendment, so the present plan need not be that of the last council. */
const EARLIER_VERSIONS_MAX = 12;

/** With `lock`, no other transaction can change the council until this one ends. */
export async function load(
  db: Connection,
  id: string,
  { lock: mustLock = false } = {},
): Promise<Council | undefined> {
  if (mustLock) await lock(db, id);
  return (await loadAll(db, [id]))[0];
}

export async function lock(db: Connection, id: string): Promise<void> {
  await db.selectFrom('councils').select('id').where('id', '=', id).forUpdate().execute();
}

/** Reads a council for a view. Throws `not_found` when there is none. */
export async function read(db: Connection, id: string): Promise<Council> {
  const council = await readSnapshot(db, (trx) => load(trx, id));
  if (council === undefined) throw new CallError('not_found', `There is no council ${id}.`);
  return council;
}

/** The councils that exist, in the order of `ids`. */
export async function loadAll(db: Connection, ids: readonly string[]): Promise<Council[]> {
  if (ids.length === 0) return [];
  const rows = await readRows(db, ids);
  return ids.flatMap((id) => {
    const council = rows.councils.find((row) => row.id === id);
    if (council === undefined) return [];
    const ofCouncil = (row: { council_id: string }): boolean => row.council_id === id;
    return fromRows({
      council,
      seats: rows.seats.filter(ofCouncil),
      artifacts: rows.artifacts.filter(ofCouncil),
      votes: rows.votes.filter(ofCouncil),
      answers: rows.answers.filter(ofCouncil),
      rounds: rows.rounds.filter(ofCouncil),
    });
  });
}

/** The content of the newest version of each artifact. */
export async function newestContents(
  db: Connection,
  id: string,
): Promise<Partial<Record<ArtifactKind, string>>> {
  const rows = await db
    .selectFrom('council_artifacts')
    .distinctOn('kind')
    .select(['kind', 'content'])
    .where('council_id', '=', id)
    .orderBy('kind')
    .orderBy('version', 'desc')
    .execute();
  return Object.fromEntries(rows.map(({ kind, content }) => [kind, content]));
}

/** The votes of the newest earlier council of the attempt that has completed with the same document. */
export async function findCarriedVotes(
  db: Connection,
  id: string,
  kind: ArtifactKind,
  content: string,
): Promise<CarriedVote[]> {
  const versions = await db
    .selectFrom('councils as own')
    .innerJoin('councils as earlier', 'earlier.task_id', 'own.task_id')
    .innerJoin('council_artifacts as version', 'version.council_id', 'earlier.id')
    .select(['version.id', 'version.council_id', 'version.content'])
    .where('own.id', '=', id)
    .where(sql<boolean>`(own.attempt - earlier.attempt) % ${PLAN_OFFSET} = 0`)
    .where('earlier.status', '=', 'completed')
    .where('version.kind', '=', kind)
    .where('version.ratified', '=', true)
    .orderBy('earlier.attempt', 'desc')
    .orderBy('version.version', 'desc')
    .limit(EARLIER_VERSIONS_MAX)
    .execute();
  const same = versions.find((version) => isSameDocument(kind, version.content, content));
  const earlier = same && (await load(db, same.council_id));
  return same && earlier ? votesOn(earlier, same.id) : [];
}

/** Returns false when the task already has a council for this attempt and plan number. */
export async function insert(trx: Transaction<DB>, council: Council): Promise<boolean> {
  const inserted = await trx
    .insertInto('councils')
    .values(councilRow(council))
    .onConflict((conflict) => conflict.columns(['task_id', 'attempt']).doNothing())
    .returning('id')
    .executeTakeFirst();
  if (inserted === undefined) return false;
  await trx
    .insertInto('council_agents')
    .values(council.seats.map((seat) => seatRow(council.id, seat)))
    .execute();
  return true;
}

/** Writes the rows that differ. */
export async function save(trx: Transaction<DB>, before: Council, now: Council): Promise<void> {
  const { id: _, ...row } = councilRow(now);
  await trx.updateTable('councils').set(row).where('id', '=', now.id).execute();
  for (const [at, seat] of now.seats.entries()) {
    if (seat === before.seats[at]) continue;
    const { id: seatId, ...columns } = seatRow(now.id, seat);
    await trx.updateTable('council_agents').set(columns).where('id', '=', seatId).execute();
  }
  await saveArtifacts(trx, before, now);
  const votes = now.votes.filter((vote) => !before.votes.includes(vote));
  if (votes.length > 0)
    await trx
      .insertInto('council_votes')
      .values(votes.map(voteRow(now.id)))
      .onConflict((conflict) =>
        conflict.columns(['artifact_id', 'role']).doUpdateSet((row) => ({
          agent_id: row.ref('excluded.agent_id'),
          vote: row.ref('excluded.vote'),
          reason: row.ref('excluded.reason'),
          cast_at: row.ref('excluded.cast_at'),
          is_missing: row.ref('excluded.is_missing'),
        })),
      )
      .execute();
  for (const answer of now.answers.filter((one) => !before.answers.includes(one))) {
    const { id, ...columns } = answerRow(now.id, answer);
    await trx
      .insertInto('council_answers')
      .values({ id, ...columns })
      .onConflict((conflict) => conflict.column('id').doUpdateSet(columns))
      .execute();
  }
  await saveRounds(trx, before, now);
}

async function saveArtifacts(trx: Transaction<DB>, before: Council, now: Council): Promise<void> {
  for (const [at, artifact] of now.artifacts.entries()) {
    const known = before.artifacts[at];
    if (known === undefined) {
      await trx.insertInto('council_artifacts').values(artifactRow(now.id, artifact)).execute();
    } else if (known !== artifact) {
      await trx
        .updateTable('council_artifacts')
        .set({ ratified: artifact.ratified, problems: JSON.stringify(artifact.problems) })
        .where('id', '=', artifact.id)
        .execute();
    }
  }
}

async function saveRounds(trx: Transaction<DB>, before: Council, now: Council): Promise<void> {
  for (const [at, record] of now.rounds.entries()) {
    if (record === before.rounds[at]) continue;
    const row = roundRow(now.id, record);
    await trx
      .insertInto('council_rounds')
      .values(row)
      .onConflict((conflict) =>
        conflict
          .columns(['council_id', 'number'])
          .doUpdateSet({ closed_at_beat: row.closed_at_beat, outcome: row.outcome }),
      )
      .execute();
  }
}

/** A young council has no rows in most tables, and each query costs more than this test. */
const FILLED_TABLES = sql<(string | null)[]>`array[
  (select 'artifacts' from council_artifacts where council_id = councils.id limit 1),
  (select 'answers' from council_answers where council_id = councils.id limit 1),
  (select 'rounds' from council_rounds where council_id = councils.id limit 1)
]`.as('filled');

async function readRows(db: Connection, ids: readonly string[]) {
  const councils = await db
    .selectFrom('councils')
    .selectAll()
    .select(FILLED_TABLES)
    .where('id', 'in', ids)
    .execute();
  const has = (table: string) => councils.some(({ filled }) => filled.includes(table));
  return {
    councils,
    seats: await db
      .selectFrom('council_agents')
      .selectAll()
      .where('council_id', 'in', ids)
      .orderBy('position')
      .execute(),
    artifacts: !has('artifacts')
      ? []
      : await db
          .selectFrom('council_artifacts')
          .select(['council_id', ...ARTIFACT_COLUMNS])
          .where('council_id', 'in', ids)
          .orderBy('created_at')
          .orderBy('id')
          .execute(),
    // Each vote is for an artifact.
    votes: !has('artifacts')
      ? []
      : await db
          .selectFrom('council_votes')
          .selectAll()
          .where('council_id', 'in', ids)
          .orderBy('cast_at')
          .orderBy('id')
          .execute(),
    answers: !has('answers')
      ? []
      : await db
          .selectFrom('council_answers')
          .selectAll()
          .where('council_id', 'in', ids)
          .orderBy('answered_at')
          .orderBy('id')
          .execute(),
    rounds: !has('rounds')
      ? []
      : await db
          .selectFrom('council_rounds')
          .selectAll()
          .where('council_id', 'in', ids)
          .orderBy('number')
          .execute(),
  };
}

// The ids are hashes of the natural keys, so a repeated change writes the same row.
function voteRow(councilId: string) {
  return ({ artifactId, role, agentId, vote, reason, castAt, isMissing }: Vote) => ({
    id: uuidFromHash(sha256Hex(`vote\n${artifactId}\n${role}`)),
    council_id: councilId,
    artifact_id: artifactId,
    role,
    agent_id: agentId,
    vote,
    reason,
    cast_at: new Date(castAt),
    is_missing: isMissing === true,
  });
}

function answerRow(councilId: string, answer: Answer) {
  const { round, phase, role } = answer;
  return {
    id: uuidFromHash(sha256Hex(`answer\n${councilId}\n${round}\n${phase}\n${role}`)),
    council_id: councilId,
    round,
    phase,
    role,
    agent_id: answer.agentId,
    text: answer.text,
    has_objection: answer.hasObjection,
    objects_to: JSON.stringify(answer.objectsTo),
    points: JSON.stringify(answer.points),
    draft: answer.draft === undefined ? null : JSON.stringify(answer.draft),
    answered_at: new Date(answer.answeredAt),
  };
}

function roundRow(councilId: string, { number, openedAtBeat, closedAtBeat, outcome }: RoundRecord) {
  return {
    id: uuidFromHash(sha256Hex(`round\n${councilId}\n${number}`)),
    council_id: councilId,
    number,
    opened_at_beat: String(openedAtBeat),
    closed_at_beat: closedAtBeat === null ? null : String(closedAtBeat),
    outcome,
  };
}
