/** The gate tests: a command for each criterion. As an artifact, the document also contains the files that the commands run. */
import { acceptance } from '@whoosh/contracts';
import { isCollectedAsTest } from '@whoosh/ecosystems';
import { cleanFile, sha256Hex } from '@whoosh/stdx';
import { stringify } from 'yaml';
import * as z from 'zod';
import { type Reading } from './plan.ts';
import { listOf, readStructured } from './structured.ts';

/** Below the folder of the plan. */
export const TESTS_FOLDER = 'acceptance';
export const TEST_FILES_MAX = 100;
const DIGEST_CHARACTERS = 16;

export interface GateTests {
  /** False for a text such as Gherkin, which WHOOSH cannot run. */
  readonly isExecutable: boolean;
  readonly tests: readonly acceptance.AcceptanceTest[];
  /** By their path below {@link TESTS_FOLDER}. */
  readonly files: Readonly<Record<string, string>>;
}

const PATH = /^(?=.{1,200}$)\w[\w.-]*(\/\w[\w.-]*)*$/;

const File = z.strictObject({
  tests: listOf(z.strictObject(acceptance.AcceptanceTest.shape), acceptance.TESTS_MAX),
  files: z.record(z.string(), z.string()).default({}),
});

export function readGateTests(source = ''): Reading<GateTests> {
  const clean = cleanFile(source);
  const isExecutable = /^tests[ \t]*:/m.test(clean) || /^\s*\{[^]*"tests"\s*:/.test(clean);
  if (!isExecutable) return { value: { isExecutable, tests: [], files: {} }, problems: [] };
  const { value = { tests: [], files: {} }, problems } = readStructured(clean, File);
  const found = fileProblems(Object.keys(value.files));
  const files = found.length === 0 ? value.files : {};
  return { value: { isExecutable, tests: value.tests, files }, problems: [...problems, ...found] };
}

function fileProblems(paths: readonly string[]): string[] {
  if (paths.length > TEST_FILES_MAX) return [`It has more than ${TEST_FILES_MAX} files.`];
  return paths.flatMap((path) => {
    const name = JSON.stringify(path.slice(0, 200));
    if (!PATH.test(path)) return [`${name} is no relative path of letters, digits, "_", "." and "-".`];
    if (paths.some((other) => other.startsWith(`${path}/`))) return [`${name} is a file and a folder.`];
    // The checks of the repository would run such a file, and fail until the last step.
    return isCollectedAsTest(path)
      ? [`The test runner of the repository would collect ${name}. Name it without "test" and "spec".`]
      : [];
  });
}

/** Without files, this is the text for the repository. With them, it is the artifact. */
export function writeGateTests(
  tests: readonly acceptance.AcceptanceTest[],
  files: GateTests['files'] = {},
): string {
  return stringify({ tests, ...(Object.keys(files).length > 0 && { files }) }, { lineWidth: 0 });
}

/** Tells whether an outcome is about the present commands of a criterion, because an amendment can change them. */
export function digestOfTests(tests: readonly acceptance.AcceptanceTest[], criterion: string): string {
  const commands = tests.filter((test) => test.criterion === criterion).map(({ run }) => run);
  return sha256Hex(JSON.stringify(commands)).slice(0, DIGEST_CHARACTERS);
}
