/** Chooses the pages of a preview, and compares what the browser has seen on two commits. */
import { previews } from '@whoosh/contracts';
import { beginningOf, endOf } from '@whoosh/stdx';
import { type CommitPictures } from '@whoosh/verifier/domain';
import { fitList } from './fit-submission.ts';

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

export function describePreview(named: readonly string[], head: Side, base?: Side): previews.Preview {
  const paths = choosePages(named);
  const leftOut = fitLines(named.filter((path) => !paths.includes(path)));
  const blocked = fitLines(head.shots.flatMap((shot) => shot.blocked));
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
      return {
        path: fitLine(path),
        after: describeView(after),
        ...(before.length > 0 && { before: describeView(before) }),
        errors: fitLines(after.flatMap(({ errors }) => errors).filter((error) => !known.has(error))),
      };
    }),
    ...(leftOut.length > 0 && { left_out: leftOut }),
    ...(blocked.length > 0 && { blocked }),
  };
}

function describeView(shots: readonly StoredShot[]): previews.View {
  const problem = shots.map(describeProblem).find(Boolean);
  return {
    ...Object.fromEntries(
      shots.flatMap(({ device, id }) => (id === undefined ? [] : [[device, id] as const])),
    ),
    ...(problem && { problem: fitLine(problem) }),
    ...(shots.some(({ isCut }) => isCut) && { is_cut: true }),
  };
}

function describeProblem({ status, failure }: StoredShot): string | undefined {
  if (status === 404) return 'The page does not exist (404).';
  return status >= 400 ? `The page answers with status ${status}.` : failure;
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
