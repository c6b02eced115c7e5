/** Decides which commits of a checkout are compared, and under which rules. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isCiFile } from '@whoosh/environment-plan';
import { RULES_FILE } from '@whoosh/repository-rules';
import { decodeFile, pathList } from '@whoosh/stdx';
import {
  type CommitRules,
  InvalidInput,
  openLocalRepository,
  readCommitRules,
  rulesWithFile,
  type UserCheckout,
} from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';
import { type VerifierOptions } from '../checks/types.ts';
import { chooseCommits, type ChosenCommits, type WantedCommits } from './choose-commits.ts';

const OWN_RULES = `This run uses your changed \`${RULES_FILE}\`. A pull request uses that of its base.`;
const RULES_OF_BASE = `The change edits \`${RULES_FILE}\`. This run uses that of the base.`;
const NEW_WORKFLOW =
  'The change edits a workflow. Its steps run only in the place of those that can no longer start.';

export interface WantedSubject extends WantedCommits, Pick<VerifierOptions, 'logins'> {
  /** The variables of a CI job that also provides the tools and servers. With them, the rules are those of the base. */
  readonly jobVariables?: Readonly<Record<string, string>> | undefined;
}

export type OpenOptions = WantedSubject & Parameters<typeof openLocalRepository>[1];

export async function openSubject(checkout: UserCheckout, options: OpenOptions) {
  const local = await openLocalRepository(checkout, options);
  const { repository } = local;
  const chosen = await chooseCommits(checkout, repository, options);
  const { head } = chosen;
  const changed = (await repository.changes(chosen.base?.commit ?? head, head)).map(({ path }) => path);
  const jobVariables = options.jobVariables && Object.keys(options.jobVariables);
  const isJob = jobVariables !== undefined;

  // A person can try the rules before a commit. When nothing else differs from the base, there is no change to prove.
  const text = isJob ? undefined : await readUncommittedRules(checkout, repository, head);
  const base = changed.some((path) => isJob || path !== RULES_FILE) ? chosen.base : undefined;
  const own = await readCommitRules(repository, head, text);
  if (typeof own === 'string')
    throw new InvalidInput(`\`${RULES_FILE}\` is invalid: ${own}.\nNext step: Correct the file.`);

  // In a job, a change must not choose its own checks. Its file must still be valid, because all later changes depend on it.
  const { file, source } = isJob && base ? await readNewestRules(checkout, repository, base) : own;
  const rules =
    isJob || base ? await rulesWithFile(repository, base?.commit ?? head, file, { jobVariables }) : own;

  const notices = [...chosen.notices, ...own.notices];
  if (text !== undefined || (base !== undefined && changed.includes(RULES_FILE)))
    notices.push(isJob ? RULES_OF_BASE : OWN_RULES);
  if (!isJob) notices.push(...listDifferences(own, changed, options));
  return { local, rules: { ...rules, source }, commits: { ...chosen, base, notices } };
}

/** Returns notices about what the repository asks for, and a run on a person's machine does not do. */
function listDifferences(own: CommitRules, changed: readonly string[], { logins }: OpenOptions): string[] {
  const { image } = own.plan;
  const secrets = own.plan.secrets.filter((name) => logins?.variables[name] === undefined);
  const notices: string[] = [];
  if (secrets.length > 0) notices.push(`The install runs without the secrets ${pathList(secrets)}.`);
  if (image !== undefined) notices.push(`The checks run on this machine, and not in the image \`${image}\`.`);
  if (changed.some(isCiFile) && own.planWith(true).workflows !== undefined) notices.push(NEW_WORKFLOW);
  return notices;
}

/** A branch that has begun before a stricter file was merged gets that file too. */
async function readNewestRules(
  checkout: UserCheckout,
  repository: Repository,
  { name, commit }: NonNullable<ChosenCommits['base']>,
): Promise<CommitRules> {
  const newest = (await checkout.findCommit(name)) ?? commit;
  await checkout.fetchFiles(newest);
  const rules = await readCommitRules(repository, newest);
  if (typeof rules !== 'string') return rules;
  throw new InvalidInput(
    `\`${RULES_FILE}\` of ${name} is invalid: ${rules}.\nNext step: Correct it there. A pull request that does so must be merged without this check.`,
  );
}

/** Returns the file of the working tree when it is uncommitted, or when the commit has none. */
async function readUncommittedRules(
  checkout: UserCheckout,
  repository: Repository,
  head: string,
): Promise<string | undefined> {
  const text = await readFile(join(checkout.folder, RULES_FILE)).then(decodeFile, () => undefined);
  if (text === undefined) return undefined;
  const commits = [head, (await checkout.findCommit('HEAD')) ?? head];
  const known = await Promise.all(commits.map((commit) => repository.read(commit, RULES_FILE)));
  const isCommitted = known.some((each) => each?.replaceAll('\r', '') === text.replaceAll('\r', ''));
  return isCommitted && known[0] !== undefined ? undefined : text;
}
