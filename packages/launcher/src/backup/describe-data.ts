import { type PostgresClient } from './postgres-client.ts';

/** For example "repositories 2, tasks 57". So an operator notices that a backup is of the wrong installation. */
export async function describeData(postgres: PostgresClient): Promise<string> {
  return await postgres.query(
    `select format('repositories %s, tasks %s', (select count(*) from repositories), (select count(*) from tasks))`,
  );
}
