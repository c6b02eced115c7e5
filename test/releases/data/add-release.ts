/** `node add-release.ts COMMIT FOLDER` stores the data folder that `fill-installation.ts` of a release has left as `fixtures/COMMIT.tar.gz`. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { localPostgresClient } from '@whoosh/launcher';
import { startEmbeddedPostgres } from '@whoosh/servers';
import { FIXTURES } from './unpack-fixture.ts';

/** The database is stored as a dump. The other files are logs, caches and clones, or each start writes them again. */
const LEFT_OUT =
  /^(postgres|cache|logs|agents|work|admin|clones|registry|prometheus.*|nats\/(ports|nats-server\.conf)|gitea\/(.*\/)?(app\.ini|log|hooks))$/;
/** Only psql or a newer server would understand these lines. */
const NOT_PORTABLE = /^(\\(un)?restrict |SET transaction_timeout ).*\n/gm;

const [commit, given] = process.argv.slice(2);
if (commit === undefined || given === undefined) throw new Error('Usage: node add-release.ts COMMIT FOLDER');
const folder = resolve(given);
const copy = await mkdtemp(join(tmpdir(), 'whoosh-release-'));
try {
  await cp(folder, copy, { recursive: true, filter: (path) => !LEFT_OUT.test(relative(folder, path)) });
  // Gitea stores the path of its program, and writes it again at its next start.
  const gitea = join(copy, 'gitea', 'gitea.db');
  if (existsSync(gitea)) {
    using database = new DatabaseSync(gitea);
    database.exec("delete from app_state where id = 'runtime-state'; vacuum");
  }
  const password = (await readFile(join(folder, 'secrets', 'database_password'), 'utf8')).trim();
  await using postgres = await startEmbeddedPostgres({
    dataDir: join(folder, 'postgres'),
    user: 'whoosh',
    password,
  });
  const client = await localPostgresClient(new URL('whoosh', postgres.url).href);
  const dump = join(copy, 'database.sql');
  await client.run('pg_dump', ['--no-owner', '--rows-per-insert=100', `--file=${dump}`]);
  await writeFile(dump, (await readFile(dump, 'utf8')).replace(NOT_PORTABLE, ''));
  execFileSync('tar', ['-czf', join(FIXTURES, `${commit}.tar.gz`), '-C', copy, '.']);
} finally {
  await rm(copy, { recursive: true, force: true });
}
