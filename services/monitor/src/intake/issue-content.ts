import { type Repository } from '../repositories/domain/repository.ts';
import { normalise, type Content } from '../tasks/domain/content.ts';
import { issueText, type IssueText } from './triggers/domain/issue-text.ts';
import { type ReadText } from './triggers/issue-text-store.ts';
import { type IssueDocument } from '../gitea/documents.ts';

/** One reading of an issue. */
export interface IssueReading {
  readonly content: Content;
  readonly text: IssueText;
}

export function toReading(issue: IssueDocument, repository: Parameters<typeof toContent>[1]): IssueReading {
  return { content: toContent(issue, repository), text: toText(issue) };
}

/** What the monitor remembers of these issues. */
export function toReadTexts(issues: readonly IssueDocument[]): ReadText[] {
  return issues.flatMap((issue) => {
    const updatedAt = Date.parse(issue.updated_at);
    return Number.isNaN(updatedAt) ? [] : [{ number: issue.number, sha256: toText(issue).sha256, updatedAt }];
  });
}

function toText({ title, body, ref, assets }: IssueDocument): IssueText {
  const files = (assets ?? []).map(({ uuid: id, name, size: bytes }) => ({ id, name, bytes }));
  return issueText(title, body ?? '', ref ?? '', files);
}

/** The content of an issue, as the rules in `domain/` read it. */
export function toContent(
  issue: IssueDocument,
  repository: Pick<Repository, 'id' | 'giteaId' | 'defaultBranch'>,
): Content {
  const updatedAt = Date.parse(issue.updated_at);
  return normalise({
    sourceType: 'gitea',
    externalId: `${repository.giteaId}#${issue.number}`,
    repositoryId: repository.id,
    // The monitor learns the new name of a renamed repository only later.
    repository: issue.repository.full_name,
    number: issue.number,
    title: issue.title,
    body: issue.body ?? '',
    url: issue.html_url ?? null,
    labels: (issue.labels ?? []).map(({ name }) => name),
    assignees: (issue.assignees ?? []).map(({ login }) => login),
    author: issue.user?.login ?? null,
    issueState: issue.state,
    baseBranch: branchOf(issue.ref) ?? repository.defaultBranch,
    sourceUpdatedAt: Number.isNaN(updatedAt) ? null : updatedAt,
  });
}

/** The branch that a person has chosen on the issue's page. Undefined when it is empty or a tag. */
function branchOf(ref: string | null | undefined): string | undefined {
  const branch = (ref ?? '').replace(/^refs\/heads\//, '');
  return branch === '' || branch.startsWith('refs/') ? undefined : branch;
}
