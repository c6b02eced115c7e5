/** Opens the pull request with the `.whoosh.yaml` that a setup run proposes. Each step looks first, so a request can be repeated. */
import { RULES_FILE } from '@whoosh/agent-profiles';
import { CallError, type environments } from '@whoosh/contracts';
import { type Forge, ForgeError, type ForgeRepository, isForgeError, type PullRequest } from '@whoosh/forge';
import { readRulesFile } from '@whoosh/repository-rules';
import { secretsIn } from '@whoosh/stdx';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import { ensurePullRequest } from '../ensure-pull-request.ts';
import { isProposalBranch, PROPOSAL_MARKER, proposalBranch, proposalText } from './domain/proposal.ts';

export interface ProposalNeeds {
  readonly forge: Forge;
  /** For a repository that sets none. */
  readonly branchPrefix: string;
  /** The tokens of this installation. They must never be in a file. */
  readonly tokens: () => readonly string[];
}

export async function proposeFile(
  { forge, branchPrefix, tokens }: ProposalNeeds,
  giteaId: number,
  run: Pick<environments.RunView, 'status' | 'report'>,
): Promise<environments.Proposal> {
  const { report, proposed } = proposalOf(run);
  const text = proposalText(report, run.status === 'passed');
  const secrets = secretsIn(`${proposed}\n${text.body}`, tokens());
  if (secrets.length > 0)
    refuse(`The file or the output of the run contains a secret (${secrets.join(', ')}).`);

  const remote = forge.repository(giteaId);
  const repository = await remote.get();
  const obstacle = findObstacle(repository);
  if (obstacle !== undefined) refuse(obstacle);
  const { defaultBranch: base } = repository;
  const [present, before, open] = await Promise.all([
    remote.branches.findFile(RULES_FILE, base),
    remote.branches.findFile(RULES_FILE, report.commit),
    remote.pulls.listOpen(),
  ]);
  if (present === proposed) refuse(`There is nothing to add: ${base} has this ${RULES_FILE} already.`);
  if (present !== before) refuse(`${RULES_FILE} has changed on ${base} since this run. Run the setup again.`);

  const file = readRulesFile(present);
  const prefix = (typeof file === 'string' ? undefined : file.branch_prefix) ?? branchPrefix;
  const head = proposalBranch(prefix, present, proposed);
  const known = open.find(({ headBranch }) => headBranch === head);
  const files = [{ path: RULES_FILE, content: proposed, replaces: present !== undefined }];
  const create = async (): Promise<PullRequest> => {
    if (await remote.branches.exists(head)) await checkBranch(remote, { base, head, proposed });
    else await remote.branches.create(head, base, { files, message: text.title });
    return ensurePullRequest(remote, { base, head }, text);
  };
  const { number, url } = known ?? (await create().catch((cause: unknown) => explain(cause, head)));
  const own = await forge.getOwnUser();
  const earlier = open.filter((pull) => pull !== known && own !== undefined && isProposal(pull, own.id));
  for (const pull of earlier) {
    await remote.issues.createComment(
      pull.number,
      `A later run of the setup proposes another file: #${number}.`,
    );
    await remote.pulls.close(pull.number);
  }
  return { number, url, is_new: known === undefined, replaced: earlier.map((pull) => pull.number) };
}

function proposalOf({ status, report }: Pick<environments.RunView, 'status' | 'report'>) {
  if (status === 'waiting' || status === 'running') refuse('The run has not ended yet.');
  if (report === null) refuse('The run has failed before its first step, so it proposes no file.');
  if (report.proposed_file === null) refuse(`There is nothing to add to ${RULES_FILE}.`);
  return { report, proposed: report.proposed_file };
}

/** The branch is left from an interrupted request, or from a pull request that is closed. */
async function checkBranch(
  { branches, pulls }: ForgeRepository,
  { base, head, proposed }: Readonly<Record<'base' | 'head' | 'proposed', string>>,
): Promise<void> {
  const [content, earlier] = await Promise.all([
    branches.findFile(RULES_FILE, head),
    pulls.findOwn(base, head),
  ]);
  if (content === proposed && earlier?.isMerged !== true) return;
  refuse(`The branch ${head} was changed or merged. Delete it in Gitea, and try again.`);
}

function isProposal({ author, headBranch, body }: PullRequest, ownId: number): boolean {
  return author?.id === ownId && isProposalBranch(headBranch ?? '') && body.includes(PROPOSAL_MARKER);
}

/** Gitea answers a commit to a protected name with 500, and gives no reason. */
function explain(cause: unknown, branch: string): never {
  const kinds = ['forbidden', 'rejected', 'archived', 'server_error'] as const;
  if (!(cause instanceof ForgeError && isForgeError(cause, ...kinds))) throw cause;
  refuse(
    `Gitea has not accepted the branch ${branch} or its pull request (${cause.message}). If a rule protects this name, allow WHOOSH to push to it, or set \`branch_prefix\` in ${RULES_FILE}. You can also commit the proposed file yourself.`,
  );
}

function refuse(message: string): never {
  throw new CallError('failed_precondition', message);
}
