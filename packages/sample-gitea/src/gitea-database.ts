import { existsSync } from 'node:fs';
import { DatabaseSync, type SQLInputValue } from 'node:sqlite';

/** Gitea writes to the same file, so a write can have to wait. */
const BUSY_TIMEOUT_MS = 30_000;

export type Row = Readonly<Record<string, SQLInputValue | boolean | undefined>>;

const sqlValues = (row: Row): SQLInputValue[] =>
  Object.values(row).map((value) => (typeof value === 'boolean' ? Number(value) : (value ?? null)));

/** The SQLite file of a running Gitea, for the values that its API does not accept: token texts, ids and times. */
export class GiteaDatabase implements Disposable {
  readonly #sqlite: DatabaseSync;

  constructor(file: string) {
    // SQLite would create the file, and Gitea might then lack the permission to use it.
    if (!existsSync(file)) throw new Error(`Gitea's database ${file} does not exist`);
    this.#sqlite = new DatabaseSync(file, { timeout: BUSY_TIMEOUT_MS });
  }

  all<Result>(sql: string, ...values: SQLInputValue[]): Result[] {
    return this.#sqlite.prepare(sql).all(...values) as Result[];
  }

  run(sql: string, ...values: SQLInputValue[]): void {
    this.#sqlite.prepare(sql).run(...values);
  }

  insert(table: string, row: Row): void {
    const columns = Object.keys(row).map((name) => `"${name}"`);
    this.run(
      `insert into "${table}" (${columns.join()}) values (${columns.map(() => '?').join()})`,
      ...sqlValues(row),
    );
  }

  update(table: string, id: number, row: Row): void {
    const columns = Object.keys(row).map((name) => `"${name}" = ?`);
    this.run(`update "${table}" set ${columns.join()} where id = ?`, ...sqlValues(row), id);
  }

  transaction(work: () => void): void {
    this.#sqlite.exec('begin immediate');
    try {
      work();
      this.#sqlite.exec('commit');
    } finally {
      if (this.#sqlite.isTransaction) this.#sqlite.exec('rollback');
    }
  }

  has(table: string, id: number): boolean {
    return this.all(`select 1 from "${table}" where id = ?`, id).length > 0;
  }

  /** Gitea gives the next row of the table the id after `lastId`, unless a row has a higher one. */
  setLastId(table: string, lastId: number): void {
    this.run(
      'insert into sqlite_sequence select ?1, 0 where ?1 not in (select name from sqlite_sequence)',
      table,
    );
    this.run('update sqlite_sequence set seq = cast(? as integer) where name = ?', lastId, table);
  }

  findUserId(login: string): number | undefined {
    return this.all<{ id: number }>('select id from user where lower_name = ?', login.toLowerCase())[0]?.id;
  }

  userId(login: string): number {
    const id = this.findUserId(login);
    if (id === undefined) throw new Error(`Gitea has no user ${login}`);
    return id;
  }

  [Symbol.dispose](): void {
    this.#sqlite.close();
  }
}
