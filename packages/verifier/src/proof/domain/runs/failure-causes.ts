/** Reads from commands and outputs why a check fails. */
import { type Change } from '../change/change.ts';
import { mentions, stemOf } from '../change/changed-file.ts';
import { listsDependencies } from '../change/file-roles.ts';

const CANNOT_LOAD =
  /\.(?:c|cc|cpp|cxx|h|hpp):\d+:(?:\d+:)? (?:fatal )?error|undefined reference to|Undefined symbols|No rule to make target|Cannot find source file|^error\[E\d+\]|^error: cannot find|\[(?:build|setup) failed\]|COMPILATION ERROR|Compilation (?:failed|error)|\.java:\d+: error|Cannot find (?:module|package)|does not provide an export named|Named export .* not found|Failed to (?:load url|resolve import)|TSError|Test suite failed to run|\b(?:Import|ModuleNotFound|Load)Error\b|ERROR collecting|error occurred while loading|: (?:command )?not found$/m;
const STATIC_FINDING =
  /error TS\d+|TypeCheckError|\.pyi?:\d+(?::\d+)?:? (?:- )?(?:error\b|[EF]\d{3,4}\b)|^\s+\d+:\d+ +error |^vet: |Code style issues|[Ww]ould reformat|coverage.*(?:threshold|not reached)|threshold.*not met|\d+ offenses? detected|\bSC\d{4}\b|clippy::/m;
const TIMEOUT = /timed out|Timeout of \d+|Exceeded timeout|\*\*\*Timeout|Failed: Timeout|testTimeoutFailure/i;
const FAILED_ASSERTION = /AssertionError|AssertionFailed|ERR_ASSERTION|assertion.* failed|^\s*Expected:/im;
const MISSING = [
  /(?:Cannot find (?:module|package)|No module named|Failed to (?:load url|resolve import)|cannot load such file --|no required module provides package|missing go\.sum entry for module providing package) ['"]?([^\s'";]+)/g,
  /(?:unresolved import|undeclared crate or module|unlinked crate|can't find crate for) `(\w+)/g,
  /package ([\w.]+) does not exist/g,
  /fixture '(\w+)' not found/g,
  /cannot import name '\w+' from '([\w.]+)' \(.*site-packages/g,
  /([\w-]+): (?:command )?not found$/gm,
];

/** Whether the output shows code that does not compile, or an import that fails. */
export function cannotLoad(output: string): boolean {
  return CANNOT_LOAD.test(output);
}

/** As `cannotLoad`, but not for a bug that throws while a file is loaded. */
export function lacksCode(output: string): boolean {
  return cannotLoad(
    output.replaceAll(/Test suite failed to run|ERROR collecting|error occurred while loading/g, ''),
  );
}

export function hasStaticFinding(output: string): boolean {
  // These runners compile a test before they run it.
  return STATIC_FINDING.test(output) && !/TSError|Test suite failed to run/.test(output);
}

export function isOnlyTimeout(output: string, withChange: string): boolean {
  const known = new Set(withChange.split('\n').map(withoutNumbers));
  // The title of a test can have these words too.
  const lines = output
    .split('\n')
    .filter((line) => TIMEOUT.test(line) && /\d ?m?s\b|Timeout|\dm\d/.test(line));
  return lines.some((line) => !known.has(withoutNumbers(line))) && !FAILED_ASSERTION.test(output);
}

/** The name of a package that the output misses, when the change has other dependencies than the base. */
export function findMissingDependency(output: string, { files }: Change): string | undefined {
  if (!files.some(({ path }) => listsDependencies(path))) return undefined;
  const paths = files
    .map(({ path }) => path)
    .filter((path) => !/(?:^|\/)(?:vendor|node_modules)\//.test(path));
  const manifests = files.filter(({ path }) => path.endsWith('Cargo.toml'));
  const isOwn = (name: string): boolean => {
    const last =
      name
        .replace(/\.(?:[cm]?[jt]sx?|json|rb)$/, '')
        .split(/[./]/)
        .at(-1) ?? '';
    const isCrate = manifests.some(({ before = '' }) =>
      before.replaceAll('-', '_').includes(`name = "${name}"`),
    );
    // A file may have the name of the package that it wraps, so a bare name must be at the top of the sources.
    const isFile = (path: string) =>
      /[./]/.test(name)
        ? mentions(path, last)
        : [path, path.replace(/^(?:src|lib)\//, '')].some(
            (each) => stemOf(each.split('/')[0] ?? '') === name,
          );
    return /^(?:\.|@\/|~\/|(?:crate|super|self)$)/.test(name) || isCrate || paths.some(isFile);
  };
  return MISSING.flatMap((pattern) => [...output.matchAll(pattern)].map(([, name = '']) => name)).find(
    (name) => !isOwn(name),
  );
}

function withoutNumbers(line: string): string {
  return line.replaceAll(/[\d.✔✖✓×]|not /g, '');
}
