/** Reads all tables of a database, and finds what a migration has removed from them. */
import type pg from 'pg';

export type Row = Readonly<Record<string, unknown>>;

interface Table {
  readonly name: string;
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
}

export type TableContents = readonly Table[];

export async function readTableContents(client: pg.Client): Promise<TableContents> {
  const { rows: tables } = await client.query<Omit<Table, 'rows'>>(
    `select table_name as name, jsonb_agg(column_name order by column_name) as columns from information_schema.columns
     where table_schema = 'public' and table_name <> 'schema_migrations' group by 1 order by 1`,
  );
  const selects = tables.map(({ name }) => `(select coalesce(jsonb_agg(t), '[]') from ${name} t) as ${name}`);
  const { rows } = await client.query<Record<string, Row[]>>(`select ${selects.join(', ')}`);
  return tables.map((table) => ({ ...table, rows: rows[0]?.[table.name] ?? [] }));
}

/** Names each loss: `table` or `table.column` no longer exists, and `rows of table` are deleted or changed. */
export function losses(before: TableContents, after: TableContents): string[] {
  const rows = changedTables(before, after).map((name) => `rows of ${name}`);
  return [...droppedNames(before, after).toSorted(), ...rows.toSorted()];
}

/** Empty tables and columns count too, because they have values in other databases. */
function droppedNames(before: TableContents, after: TableContents): string[] {
  return before.flatMap(({ name, columns }) => {
    const kept = after.find((table) => table.name === name);
    if (kept === undefined) return [name];
    return columns.filter((column) => !kept.columns.includes(column)).map((column) => `${name}.${column}`);
  });
}

/** The tables that have lost a row or a value, in the columns that both versions have. */
export function changedTables(before: TableContents, after: TableContents): string[] {
  return before
    .filter(({ name, columns, rows }) => {
      const kept = after.find((table) => table.name === name);
      if (kept === undefined) return false;
      const shared = columns.filter((column) => kept.columns.includes(column));
      const text = (row: Row) => JSON.stringify(shared.map((column) => row[column]));
      const keptRows = new Set(kept.rows.map(text));
      return rows.some((row) => !keptRows.has(text(row)));
    })
    .map(({ name }) => name);
}
