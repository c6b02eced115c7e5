import { type Failure } from './failure.ts';

/** The first matching row decides. Names and numbers: appendix A of the PostgreSQL manual. */
const SQLSTATES: readonly (readonly [RegExp, Failure])[] = [
  // The statement, the transaction or a lock took too long: the server may be slow, or this statement always is.
  [/^(57014|25P03|55P03)$/, { class: 'invalid', needsProbe: true }],
  // Connection, authorization, no such database, no resources, shutdown, system error, missing permission.
  [/^(08...|28...|3D...|53...|57P0[1-5]|58...|42501)$/, { class: 'dependency_unavailable' }],
  // Read-only: the connection goes to a former primary.
  [/^25006$/, { class: 'dependency_unavailable' }],
  // A table or column is missing: the schema is older than the program.
  [/^(42P01|42703)$/, { class: 'dependency_unavailable' }],
  // Lost against other transactions, although `transaction()` tried five times.
  [/^(40001|40P01)$/, { class: 'source_failed' }],
  // The other service's row is not stored yet.
  [/^23503$/, { class: 'source_failed' }],
  [/^(22|23|42|XX)...$/, { class: 'invalid' }],
];

/** Undefined when the code is no SQLSTATE of this table. */
export function classifySqlState(code: string): Failure | undefined {
  return SQLSTATES.find(([pattern]) => pattern.test(code))?.[1];
}
