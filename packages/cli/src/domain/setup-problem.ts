import type { repositories } from '@whoosh/contracts';

/** Returns undefined unless the repository is not set up. */
export function setupProblemText({
  full_name: name,
  setup_problem: problem,
}: Pick<repositories.RepositoryView, 'full_name' | 'setup_problem'>):
  | { readonly text: string; readonly advice: string }
  | undefined {
  return (
    problem && {
      text: `not set up, because ${problem.reason}`,
      advice: `${problem.next_step} The command \`whoosh repos setup ${name}\` tries again, and shows the output. With \`--agent\`, an agent proposes the file.`,
    }
  );
}
