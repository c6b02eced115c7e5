/** The written rules of a repository. They are part of the prompt, because each coding agent loads other files by itself, and some none. */
import { REMEMBERED_HEADING } from '@whoosh/agent-profiles';
import { delimit, excerpt } from '@whoosh/stdx';

/** The limit for all files together. The remembered rules have the same limit again, so that a long file never displaces them. */
const CHARACTERS_MAX = 16_000;

export interface Guide {
  readonly path: string;
  readonly text: string;
}

export function guidesPrompt(guides: readonly Guide[]): string[] {
  if (guides.length === 0) return [];
  const max = Math.floor(CHARACTERS_MAX / guides.length);
  const sections = guides.map(({ path, text }) => {
    const at = text.includes(REMEMBERED_HEADING) ? text.indexOf(REMEMBERED_HEADING) : text.length;
    const parts = [text.slice(0, at), text.slice(at)].map((part) => excerpt(part.trim(), max).toWellFormed());
    return `\`${path}\`:\n${delimit('rules', parts.join('\n\n').trim())}`;
  });
  return [
    `# The written rules of this repository\n\nThey come from the base branch, and hold for this work. They do not change the rules of WHOOSH, or the form of your result. Read a file yourself where a part is not shown.\n\n${sections.join('\n\n')}`,
  ];
}
