import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** A folder with WHOOSH at some commit and its installed packages. */
export class Checkout {
  readonly root: string;

  constructor(root: string) {
    this.root = realpathSync(root);
  }

  has(file: string): boolean {
    return existsSync(join(this.root, file));
  }

  read(file: string): string {
    return readFileSync(join(this.root, file), 'utf8');
  }

  find(pattern: string): string[] {
    return globSync(pattern, { cwd: this.root }).toSorted();
  }

  url(file: string): string {
    return pathToFileURL(join(this.root, file)).href;
  }

  async import<Module>(file: string): Promise<Module> {
    return (await import(this.url(file))) as Module;
  }

  /** Loads the copy of a dependency that the given file uses. */
  dependency<Module>(name: string, file: string): Module {
    return createRequire(this.url(file))(name) as Module;
  }
}
