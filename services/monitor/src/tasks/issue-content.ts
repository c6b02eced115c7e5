/** What the rules of a task learn of an issue. */
import { type Issue } from '@whoosh/forge';
import { type Repository } from '../repositories/domain/repository.ts';
import { normalise, type Content } from './domain/content.ts';
import { issueText, type IssueText, type ReadText } from './domain/issue-text.ts';

/** One reading of an issue. */
export interface IssueReading {
  readonly content: Content;
  readonly text: IssueText;
}

export function toReading(issue: Issue, repository: Parameters<typeof toContent>[1]): IssueReading {
  return { content: toContent(issue, repository), text: toText(issue) };
}

/** What the monitor remembers of these issues. */
export function toReadTexts(issues: readonly Issue[]): ReadText[] {
  return issues.flatMap((issue) => {
    const { number, updatedAt } = issue;
    return updatedAt === null ? [] : [{ number, sha256: toText(issue).sha256, updatedAt }];
  });
}

function toText({ title, body, ref, attachments }: Issue): IssueText {
  const files = attachments.map(({ id, name, bytes }) => ({ id, name, bytes }));
  return { ...issueText(title, body, ref, files), ...(branchOf(ref) !== undefined && { namesBranch: true }) };
}

/** The content of an issue, as the rules in `domain/` read it. */
export function toContent(
  issue: Issue,
  repository: Pick<Repository, 'id' | 'giteaId' | 'defaultBranch'>,
): Content {
  const content = normalise({
    sourceType: 'gitea',
    externalId: `${repository.giteaId}#${issue.number}`,
    repositoryId: repository.id,
    // The monitor learns the new name of a renamed repository only later.
    repository: issue.repository.fullName,
    number: issue.number,
    title: issue.title,
    body: issue.body,
    url: issue.url,
    labels: issue.labels,
    assignees: issue.assignees,
    author: issue.author?.login ?? null,
    issueState: issue.state,
    baseBranch: branchOf(issue.ref) ?? repository.defaultBranch,
    sourceUpdatedAt: issue.updatedAt,
  });
  // The label of a pull request is a trigger event like an assignment.
  return issue.pullRequest === null ? content : { ...content, kind: 'other' };
}

/** The branch that a person has chosen on the issue's page. Undefined when it is empty or a tag. */
export function branchOf(ref: string): string | undefined {
  const branch = ref.replace(/^refs\/heads\//, '');
  return branch === '' || branch.startsWith('refs/') ? undefined : branch;
}
