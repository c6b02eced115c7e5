import { blockingBranches, rejectionReason } from '../git/domain/transfer-problem.ts';
import { type Round, RoundFailure } from './round.ts';

const OUTPUT_CHARACTERS_MAX = 2_000;

/**
 * Throws when the work could not be pushed, because the agent would cost something in vain.
 *
 * @returns what a hook of the server has said against a commit. The agent may be able to follow it
 */
export async function checkPush({ git, task: { branch } }: Round, head: string): Promise<string | undefined> {
  const { repository, remote } = git;
  const blocking = blockingBranches(branch, repository.branches.keys()).join(', ');
  if (blocking !== '') {
    throw new RoundFailure(
      `The branch \`${blocking}\` exists, so git cannot create the branch \`${branch}\`. Rename or delete \`${blocking}\`.`,
    );
  }
  const { name, email } = remote.author;
  const message = `chore: find out whether a push works\n\nSigned-off-by: ${name} <${email}>\n`;
  const printed = (await remote.tryPush(branch, head, message))?.slice(-OUTPUT_CHARACTERS_MAX);
  if (printed === undefined) return undefined;
  const reason = rejectionReason(printed);
  // A hook that accepts the branch without a new commit has only rejected this message.
  const isAboutCommit =
    reason === undefined &&
    (repository.branches.has(branch) || (await remote.tryPush(branch, head, undefined)) === undefined);
  if (isAboutCommit) return printed;
  throw new RoundFailure(
    `No agent was started, because its work could not be pushed to \`${branch}\`. ${reason ?? `Gitea answers:\n\n\`\`\`\n${printed}\n\`\`\``}`,
  );
}
