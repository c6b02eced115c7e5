/** Chooses the pages of a preview, and compares what the browser has seen on two commits. */
import { previews } from '@whoosh/contracts';
import { beginningOf, endOf } from '@whoosh/stdx';
import { type CommitPictures, isRedirected } from '@whoosh/verifier/domain';
import { fitList } from './fit-submission.ts';

/** What a page throws when a script or the answer of another server is missing. */
const OF_MISSING_CODE =
  /ReferenceError|TypeError|is not defined|requires |Failed to (?:fetch|load)|Network ?Error|ERR_NETWORK|Loading chunk/i;

/** What the comparison of a page has found. */
export type Compared = Pick<previews.Page, 'difference' | 'crops'>;

export type StoredShot = CommitPictures['shots'][number] & { readonly id?: string };

export interface Side {
  readonly commit: string;
  readonly shots: readonly StoredShot[];
  readonly problem?: previews.Problem;
}

export function choosePages(named: readonly string[]): string[] {
  return [...new Set(named)]
    .filter((path) => previews.PagePath.safeParse(path).success)
    .slice(0, previews.PAGES_MAX);
}

export function describePreview(
  named: readonly string[],
  head: Side,
  base?: Side,
  compared: ReadonlyMap<string, Compared> = new Map(),
): previews.Preview {
  const paths = choosePages(named);
  const leftOut = fitLines(named.filter((path) => !paths.includes(path)));
  const blocked = fitLines(head.shots.flatMap((shot) => shot.blocked));
  const unreachable = fitLines(head.shots.flatMap((shot) => shot.unreachable ?? []));
  return {
    commit: head.commit,
    ...(head.problem && { problem: fitProblem(head.problem) }),
    ...(base && { base: base.commit }),
    ...(base?.problem && { base_problem: fitProblem(base.problem) }),
    pages: paths.map((path) => {
      const [after = [], before = []] = [head, base].map((side) =>
        side?.shots.filter((shot) => shot.path === path),
      );
      const known = new Set(before.flatMap(({ errors }) => errors));
      const errors = after.flatMap((shot) => shot.errors).filter((error) => !known.has(error));
      const lacksCode = after.some((shot) => shot.lacksCode);
      const excused = errors.filter((error) => lacksCode && OF_MISSING_CODE.test(error));
      return {
        path: fitLine(path),
        after: describeView(after),
        ...(before.length > 0 && { before: describeView(before) }),
        errors: fitLines(errors.filter((error) => !excused.includes(error))),
        ...(excused.length > 0 && { errors_of_blocking: fitLines(excused) }),
        ...compared.get(path),
      };
    }),
    ...(leftOut.length > 0 && { left_out: leftOut }),
    ...(blocked.length > 0 && { blocked }),
    ...(unreachable.length > 0 && { unreachable }),
  };
}

function describeView(shots: readonly StoredShot[]): previews.View {
  const problem = shots.map(describeProblem).find(Boolean);
  const styles = fitLines(shots.flatMap(({ missingStyles = [] }) => missingStyles));
  return {
    ...Object.fromEntries(
      shots.flatMap(({ device, id }) => (id === undefined ? [] : [[device, id] as const])),
    ),
    ...(problem && { problem: fitLine(problem) }),
    ...(shots.some(({ isCut }) => isCut) && { is_cut: true }),
    ...(styles.length > 0 && { missing_styles: styles }),
    ...(shots.some(({ shows }) => shows === 'password_field') && { asks_for_password: true }),
    ...(shots.some(({ isSignedOut }) => isSignedOut) && { is_signed_out: true }),
  };
}

function describeProblem({ path, address = path, status, shows, failure }: StoredShot): string | undefined {
  // A query can have a random value, and the path is text of the application.
  const target = address.replace(/\?[^#]*/g, '').replaceAll('`', '%60');
  const redirect = isRedirected(path, address) && `It redirects to \`${target}\`.`;
  const error =
    (status === 404 && 'The page does not exist (404).') ||
    (status >= 400 && `The page answers with status ${status}.`) ||
    (shows === 'build_error' && 'The page shows an error of the build.') ||
    (shows === 'nothing' && 'The page is empty.') ||
    failure;
  return [redirect, error].filter(Boolean).join(' ') || undefined;
}

function fitProblem({ text, output }: previews.Problem): previews.Problem {
  return { text: fitLine(text), ...(output && { output: endOf(output, previews.OUTPUT_CHARACTERS_MAX) }) };
}

function fitLine(text: string): string {
  return beginningOf(text, previews.TEXT_CHARACTERS_MAX);
}

function fitLines(lines: readonly string[]): string[] {
  return fitList([...new Set(lines)], previews.ITEMS_MAX, previews.TEXT_CHARACTERS_MAX);
}
