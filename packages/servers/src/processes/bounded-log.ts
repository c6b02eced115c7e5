/** Writes the output of a process to a file of limited size. Keeps one older file. */
import { closeSync, existsSync, mkdirSync, openSync, renameSync, statSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';

const bytesMaxDefault = 8 * 1024 * 1024;

export class BoundedLog {
  readonly path: string;
  readonly #bytesMax: number;
  #file: number;
  #bytes = 0;
  #lostBytes = 0;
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

  /** A full disk must not end the writer. The file says later how much it lacks. */
  write(chunk: Buffer): void {
    this.#tail = (this.#tail + chunk.toString()).slice(-2_000);
    try {
      if (this.#bytes + chunk.length > this.#bytesMax) this.#rotate();
      if (this.#lostBytes > 0)
        this.#bytes += writeSync(
          this.#file,
          `\n${this.#lostBytes} bytes of this log could not be written.\n`,
        );
      const written = writeSync(this.#file, chunk);
      this.#bytes += written;
      this.#lostBytes = chunk.length - written;
    } catch {
      this.#lostBytes += chunk.length;
    }
  }

  /** The last lines, for error messages. */
  tail(lines: number): string {
    return this.#tail.trimEnd().split('\n').slice(-lines).join('\n');
  }

  close(): void {
    closeSync(this.#file);
  }

  #rotate(): void {
    // After a rotation that has failed, the file has its new name already.
    if (existsSync(this.path)) renameSync(this.path, `${this.path}.1`);
    const next = openSync(this.path, 'a', 0o600);
    closeSync(this.#file);
    this.#file = next;
    this.#bytes = 0;
  }
}
