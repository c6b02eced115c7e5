/** Which files of the repository each file needs: those that it imports, starts or reads. In doubt, it needs more. */
import { dirname, join, matchesGlob } from 'node:path/posix';
import { findMentions, isCode } from './mentions.ts';
import { UNKNOWN } from './path-evaluator.ts';

/** These name all programs in order to compile them. A test needs only those that it starts. */
const COMPILER = /^packages\/devkit\/src\/pack\/(?:compile-checkout|bundle-programs)\.ts$/;
const WORKSPACE_MANIFEST = /^(?:(?:packages|services)\/[^/]+|test)\/package\.json$/;
/** A package, a service, or a folder of the tests of the whole system. */
const HOME = /^(?:packages|services|test)\/[^/]+/;
const TEST_FILE = /\.test\.tsx?$/;
const TEST_CODE = /(?:^|\/)test\/|\.test\.tsx?$/;
const DOCUMENT = /^docs\/|^[^/]+\.md$|\/README\.md$|^LICENSE$/;

export const isTestFile = (file: string): boolean => TEST_FILE.test(file);
export const isDocument = (file: string): boolean => DOCUMENT.test(file);

interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, string>>;
}

export class FileGraph {
  readonly #files: ReadonlySet<string>;
  readonly #read: (file: string) => string;
  readonly #entryPoints = new Map<string, string>();
  readonly #needs = new Map<string, readonly string[]>();
  readonly #matches = new Map<string, readonly string[]>();

  /** @param read returns an empty text for a deleted file */
  constructor(files: Iterable<string>, read: (file: string) => string) {
    this.#files = new Set(files);
    this.#read = read;
    for (const file of this.#files.values().filter((path) => WORKSPACE_MANIFEST.test(path))) {
      const { name = '', exports = {} } = JSON.parse(read(file) || '{}') as Partial<Manifest>;
      for (const [entry, target] of Object.entries(exports))
        this.#entryPoints.set(join(name, entry), join(dirname(file), target));
    }
  }

  exists(file: string): boolean {
    return this.#read(file) !== '';
  }

  /** Returns these files, and all that they need directly or through others. With {@link UNKNOWN} among them, they can need any file. */
  reach(starts: Iterable<string>): Set<string> {
    const reached = new Set(starts);
    // The iteration also visits what it adds.
    for (const file of reached) {
      for (const needed of this.#needs.getOrInsertComputed(file, () => this.#findNeeds(file)))
        reached.add(needed);
    }
    return reached;
  }

  /** Returns the files that a pattern or a folder stands for. Tests are left out, because no code starts them. */
  match(pattern: string): readonly string[] {
    if (this.#files.has(pattern)) return [pattern];
    return this.#matches.getOrInsertComputed(pattern, () => {
      const glob = pattern.replaceAll(UNKNOWN, '*');
      const [start = ''] = glob.split(/[*{]/);
      const isInside = (file: string): boolean =>
        start === glob ? file.startsWith(`${glob}/`) : matchesGlob(file, `${glob}{,/**}`);
      return [...this.#files].filter((file) => file.startsWith(start) && !isTestFile(file) && isInside(file));
    });
  }

  #findNeeds(file: string): readonly string[] {
    if (file === UNKNOWN) return [];
    const { imports, paths, words } = findMentions(file, this.#read);
    const imported = imports.flatMap((name) =>
      name.startsWith('.') ? join(dirname(file), name) : (this.#entryPoints.get(name) ?? []),
    );
    const manifest = `${/^(?:(?:packages|services)\/[^/]+|test)/.exec(file)?.[0]}/package.json`;
    const loaded = isCode(file) ? [...imported, manifest] : [];
    if (COMPILER.test(file)) return loaded;
    // A hidden folder such as .gitea is that of a user's repository.
    const exact = words.filter((word) => /^\w.*\//.test(word) && this.#files.has(word));
    // A test can read the data of its own package in ways that do not show, such as a snapshot.
    const home = isTestFile(file) ? HOME.exec(file)?.[0] : undefined;
    const data =
      home === undefined ? [] : this.match(home).filter((path) => !isCode(path) && !isDocument(path));
    const named = paths.flatMap((path) => this.#resolve(file, path, words));
    return [...new Set([...loaded, ...exact, ...named, ...data])];
  }

  #resolve(file: string, path: string, words: readonly string[]): readonly string[] {
    const isAnyPath = path === '' || path.startsWith(UNKNOWN);
    // A function that reads any path below a folder usually gets it from its own file.
    const folder = path.endsWith(UNKNOWN) ? dirname(path) : isAnyPath ? '.' : undefined;
    const given = words.flatMap((word) => {
      const isPath = folder !== undefined && (word.includes('/') || this.#files.has(join(folder, word)));
      return isPath && /^[\w.]/.test(word) ? this.match(join(folder, word)) : [];
    });
    if (!isAnyPath) return [...this.match(path), ...given];
    return TEST_CODE.test(file) ? [UNKNOWN, ...given] : given;
  }
}
