import { existsSync } from 'node:fs';
import { DatabaseSync, type SQLInputValue } from 'node:sqlite';

/** Gitea writes to the same file, so a write can have to wait. */
const BUSY_TIMEOUT_MS = 30_000;

export type Row = Readonly<Record<string, SQLInputValue | boolean | undefined>>;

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

  /** A column whose value is undefined gets its default. */
  insert(table: string, row: Row): void {
    const given = Object.entries(row).filter(([, value]) => value !== undefined);
    this.run(
      `insert into "${table}" (${given.map(([name]) => `"${name}"`).join()}) values (${given.map(() => '?').join()})`,
      ...given.map(([, value]) => (typeof value === 'boolean' ? Number(value) : (value ?? null))),
    );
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

  userId(login: string): number | undefined {
    return this.all<{ id: number }>('select id from user where lower_name = ?', login.toLowerCase())[0]?.id;
  }

  [Symbol.dispose](): void {
    this.#sqlite.close();
  }
}
