import { type TestPair } from '../change/match-tests.ts';
import { type Forms, type TestCode } from '../change/test-cases.ts';
import { type Edit } from './quote-edits.ts';

/** What the files say that a change does to an old test. */
export interface Finding {
  /**
   * - `weakened`: whatever the runs show.
   * - `lost`: weakened, unless the code that it tested is gone.
   * - `needless`: weakened, if the old form still passes.
   * - `merged`: another test has its values. It is weakened, if the old form fails.
   * - `expectation`: an expected value has changed, unless the old form still passes.
   * - `value`: another value has changed. It matters only if the old form fails.
   */
  readonly is: 'weakened' | 'lost' | 'needless' | 'merged' | 'expectation' | 'value';
  readonly text: string;
  readonly path: string;
  /** The old versions of the single tests that it concerns. */
  readonly tests: readonly TestCode[];
  /** When it rests on a doubtful match: the line in the new file where a person should look. It is then a warning. */
  readonly doubtAt?: number | undefined;
  /** Whether these tests no longer run. */
  readonly isStopped?: boolean;
  /** Whether further tests can have stopped, which the files do not show. */
  readonly isBroad?: boolean;
  /** With `lost`: what to call it, and the code of each part. Without parts, the tests are lost whole. */
  readonly loss?:
    | { readonly name: string; readonly parts?: readonly string[]; readonly isData?: boolean }
    | undefined;
  readonly edits?: readonly Edit[];
}

/** @param text continues a sentence that begins with the test */
export function about(
  { before, after }: TestPair & Pick<Forms, 'after'>,
  is: Finding['is'],
  text: string,
): Finding {
  const isReplaced = before !== undefined && before.name !== after.name;
  const beginning = isReplaced ? `${subject(before)} was replaced by "${after.name}", which` : subject(after);
  return { is, text: `${beginning} ${text}.`, path: after.path, tests: before?.name ? [before] : [] };
}

export function subject({ path, name }: TestCode): string {
  return name === '' ? `The test file ${path}` : `The test "${name}" in ${path}`;
}
