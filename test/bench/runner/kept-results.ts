/** Results stay in the cache, in one folder for each commit and machine. So a page never mixes them. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { cacheDirectory, repositoryRoot } from '@whoosh/devkit';
import { type Result } from '../report/result.ts';

/** A change of the manual changes no figure. */
const CODE = ['--', '.', ':!docs', ':!README.md', ':!CONTRIBUTING.md'];

export class KeptResults {
  /** The last commit that changed code. */
  readonly commit: string;
  readonly machine: string = `${cpus().length} × ${cpus()[0]?.model.trim() ?? 'unknown processor'} with ${Math.round(totalmem() / 2 ** 30)} GiB, Node ${process.versions.node} and ${process.platform}`;
  readonly #checkout: string;
  readonly #folder: string;

  constructor(checkout = repositoryRoot, cache = cacheDirectory) {
    this.#checkout = checkout;
    this.commit = this.#lastCommit();
    const machine = createHash('sha256').update(this.machine).digest('hex').slice(0, 8);
    this.#folder = join(cache, 'bench', `${this.commit}-${machine}`);
  }

  /** False when the code has uncommitted changes, or when another commit has been checked out meanwhile. */
  get isCommitted(): boolean {
    return this.#git('status', '--porcelain', ...CODE) === '' && this.#lastCommit() === this.commit;
  }

  read(row: string): Result | undefined {
    const file = join(this.#folder, `${row}.json`);
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Result) : undefined;
  }

  keep(result: Result): void {
    const file = join(this.#folder, `${result.row}.json`);
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(`${file}.new`, JSON.stringify(result));
    renameSync(`${file}.new`, file);
  }

  forget(row: string): void {
    rmSync(join(this.#folder, `${row}.json`), { force: true });
  }

  #lastCommit(): string {
    return this.#git('log', '-1', '--format=%h', '--abbrev=8', ...CODE);
  }

  #git(...args: readonly string[]): string {
    return execFileSync('git', args, { cwd: this.#checkout, encoding: 'utf8' }).trim();
  }
}
