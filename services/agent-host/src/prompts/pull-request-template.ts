import { delimit, excerpt } from '@whoosh/stdx';

const TEMPLATE_CHARACTERS_MAX = 10_000;

/** Where Gitea looks for the template of a pull request, in its order. */
export const TEMPLATE_PATHS: readonly string[] = ['', '.gitea/', '.github/'].flatMap((folder) =>
  ['PULL_REQUEST_TEMPLATE', 'pull_request_template'].flatMap((name) =>
    ['md', 'yaml', 'yml'].map((ending) => `${folder}${name}.${ending}`),
  ),
);

/** Replaces the usual form of the summary, because it becomes the text of the pull request. */
export function templatePrompt(template: string): string {
  return `This repository has a template for pull requests. When the outcome is "done", write "summary" in its form instead, or "description" if you are asked for one: keep its headings, fill in each part, and leave out its hints. Tick only what you have checked. If the template is YAML, each of its fields is a heading.

${delimit('template', excerpt(template, TEMPLATE_CHARACTERS_MAX))}`;
}
