import { type Bus } from '@whoosh/bus';
import { CallError, work } from '@whoosh/contracts';
import { BODY_BYTES_MAX } from '../domain/failure.ts';
import { committerOf, isSamePerson } from '../domain/unsigned-commit.ts';
import { type GitRequest, requireBranch } from './git-access.ts';
import { readBody } from './read-push.ts';
import { type Signer } from './signer.ts';

export interface SignOptions {
  readonly bus: Bus;
  /** Undefined when the operator has given no key. */
  readonly signer: Signer | undefined;
}

/** Signs a commit of the bot for an agent that may push it. The key never leaves the gateway. */
export async function signCommit({ bus, signer }: SignOptions, git: GitRequest): Promise<void> {
  const { request, response, taskId: id } = git;
  requireBranch(git);
  const commit = await readBody(request, BODY_BYTES_MAX);
  if (signer === undefined) return void response.status(204).end();
  const committer = committerOf(commit.toString());
  if (committer === undefined)
    throw new CallError('invalid_argument', 'WHOOSH signs only the text of an unsigned commit object.');
  const bot = id === null ? undefined : (await bus.call(work.getWork, { id })).git?.author;
  if (bot === undefined) {
    const advice = 'Give its token the scope read:user.';
    throw new CallError(
      'failed_precondition',
      `WHOOSH cannot sign, because Gitea does not tell it its own account. ${advice}`,
    );
  }
  if (!isSamePerson(committer, bot))
    throw new CallError(
      'permission_denied',
      `WHOOSH signs only commits whose committer is ${bot.name} <${bot.email}>.`,
    );
  response.type('text/plain').send(await signer.sign(commit));
}
