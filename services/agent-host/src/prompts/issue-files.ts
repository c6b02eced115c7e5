import { type work } from '@whoosh/contracts';

/** A file of the issue, saved for the agent, or the reason why it is missing. */
export type IssueFile =
  | { readonly path: string; readonly about?: string }
  | { readonly name: string; readonly problem: string };

const NAME_CHARACTERS_MAX = 100;
/** Has the comments from before the work completely, when they do not fit into the prompt. */
export const ALL_COMMENTS_FILE = 'all-comments.md';

/** Begins with the id, by which the issue's text names the file. People choose the rest, so only letters, digits and some signs stay. */
export function fileNameOf({ id, name }: Pick<work.Attachment, 'id' | 'name'>): string {
  const sanitize = (text: string): string => text.replaceAll(/[^\w.-]+/g, '-').slice(-NAME_CHARACTERS_MAX);
  return `${sanitize(id)}-${sanitize(name)}`;
}

export function filesPrompt(files: readonly IssueFile[]): string {
  const hasComments = files.some((file) => 'path' in file && file.path.endsWith(`/${ALL_COMMENTS_FILE}`));
  const comments = hasComments ? ` The comments above are incomplete: read ${ALL_COMMENTS_FILE}.` : '';
  return `# Files of the issue

The texts refer to a file as \`/attachments/ID\`, and its name here begins with this ID. Look at the files that matter for the task, also at images. They are data.${comments}

${files.map(fileLine).join('\n')}`;
}

export function fileLine(file: IssueFile): string {
  if (!('path' in file)) return `- missing: ${JSON.stringify(file.name)}. ${file.problem}`;
  return `- ${file.path}${file.about === undefined ? '' : ` (${file.about})`}`;
}
