/** Writes the output of a process to a file of limited size. Keeps one older file. */
import { closeSync, mkdirSync, openSync, renameSync, statSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';

const bytesMaxDefault = 8 * 1024 * 1024;

export class BoundedLog {
  readonly path: string;
  readonly #bytesMax: number;
  #file: number;
  #bytes = 0;
  #tail = '';

  /** Starts a new file. Renames the file of the previous run to `<path>.1`. */
  constructor(path: string, bytesMax: number = bytesMaxDefault, resumes = false) {
    this.path = path;
    this.#bytesMax = bytesMax;
    mkdirSync(dirname(path), { recursive: true });
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    if (resumes) this.#bytes = size ?? 0;
    else if (size !== undefined) renameSync(path, `${path}.1`);
    this.#file = openSync(path, 'a', 0o600);
  }

  /** Continues the file of this run. */
  static resume(path: string): BoundedLog {
    return new BoundedLog(path, bytesMaxDefault, true);
  }

  write(chunk: Buffer): void {
    this.#tail = (this.#tail + chunk.toString()).slice(-2_000);
    if (this.#bytes + chunk.length > this.#bytesMax) this.#rotate();
    writeSync(this.#file, chunk);
    this.#bytes += chunk.length;
  }

  /** The last lines, for error messages. */
  tail(lines: number): string {
    return this.#tail.trimEnd().split('\n').slice(-lines).join('\n');
  }

  close(): void {
    closeSync(this.#file);
  }

  #rotate(): void {
    closeSync(this.#file);
    renameSync(this.path, `${this.path}.1`);
    this.#file = openSync(this.path, 'a', 0o600);
    this.#bytes = 0;
  }
}
