/** Creates the package.json of a published package from the one in the repository. */

export interface SourceManifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
  /** Entry point → TypeScript file below `./src/`. */
  readonly exports?: Readonly<Record<string, string>>;
  /** Command → TypeScript file below `./src/`. */
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export interface PackedManifest extends Omit<SourceManifest, 'exports'> {
  readonly type: 'module';
  readonly engines: { readonly node: string };
  readonly files: readonly string[];
  readonly bin: Readonly<Record<string, string>>;
  readonly exports: Readonly<Record<string, { readonly types: string; readonly default: string }>>;
}

const NODE = '>=26';

/**
 * @param versions those of our own packages that are published beside it
 * @throws when it depends on one of ours that is not
 */
export function packedManifest(
  { name, version, description, license, exports = {}, bin = {}, dependencies = {} }: SourceManifest,
  versions: ReadonlyMap<string, string>,
): PackedManifest {
  return {
    name,
    version,
    description,
    license,
    type: 'module',
    engines: { node: NODE },
    files: ['dist', '{src,test}/**/README.md'],
    bin: Object.fromEntries(Object.entries(bin).map(([command, file]) => [command, `${builtFrom(file)}.js`])),
    exports: Object.fromEntries(
      Object.entries(exports).map(([entryPoint, file]) => {
        const built = builtFrom(file);
        return [entryPoint, { types: `${built}.d.ts`, default: `${built}.js` }];
      }),
    ),
    dependencies: Object.fromEntries(
      Object.entries(dependencies).map(([other, wanted]) => [other, wanted === '*' ? ours(other) : wanted]),
    ),
  };

  function builtFrom(file: string): string {
    return file.replace('./src/', './dist/').replace(/\.ts$/, '');
  }

  function ours(other: string): string {
    const known = versions.get(other);
    if (known === undefined) throw new Error(`${name} depends on ${other}, which is not published`);
    return known;
  }
}

/** The manifest of a library that contains those of `ours` that it needs. So it also has their dependencies. */
export function bundlingManifest(
  library: PackedManifest,
  ours: readonly PackedManifest[],
): PackedManifest & { readonly bundleDependencies: readonly string[] } {
  const dependencies = new Map(Object.entries(library.dependencies ?? {}));
  // The loop also visits the entries that it adds.
  for (const name of dependencies.keys()) {
    const part = ours.find((other) => other.name === name);
    for (const [other, version] of Object.entries(part?.dependencies ?? {})) {
      if ((dependencies.get(other) ?? version) !== version)
        throw new Error(`${library.name} needs ${other} in two versions`);
      dependencies.set(other, version);
    }
  }
  const bundleDependencies = ours.map(({ name }) => name).filter((name) => dependencies.has(name));
  return { ...library, dependencies: Object.fromEntries(dependencies), bundleDependencies };
}
