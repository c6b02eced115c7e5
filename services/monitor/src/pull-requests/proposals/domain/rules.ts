/** The lines that `@whoosh remember` proposes, and the pull request that collects them. */
import { REMEMBERED_HEADING } from '@whoosh/agent-profiles';
import { work } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { secretsIn } from '@whoosh/stdx';
import { code } from '../../../base/domain/markdown.ts';

/** One comment can propose this many rules. */
const RULES_MAX = 10;

export const RULES_MARKER = '<!-- whoosh: proposed rules -->';

export interface Rule {
  readonly text: string;
  /** The address of the comment. */
  readonly source: string;
}

/** @param entry of the comment. A repeated command finds its branch, and a later pull request gets another one */
export function rulesBranch(prefix: string, entry: string): string {
  return `${prefix}rules-${entry}`;
}

/** Only a user with write access can create a branch of the repository itself. */
export function collectsRules({ headBranch, body }: Pick<PullRequest, 'headBranch' | 'body'>): boolean {
  return /rules-[\d-]+$/.test(headBranch ?? '') && body.includes(RULES_MARKER);
}

export function rulesText(path: string) {
  return {
    title: `Add rules to ${path}`,
    body: [
      `**This changes the rules for agents.** After the merge, every author, reviewer and council follows the new lines of ${code(path)}.`,
      'People with write access have proposed them with `@whoosh remember`, and each line links to its comment. Further rules are added here while this is open. To change or remove one, edit the file under *Files changed*.',
      RULES_MARKER,
    ].join('\n\n'),
    isDraft: false,
  };
}

/** Undefined when the rules can be proposed. */
export function whyNoRules(rules: readonly Rule[], tokens: readonly string[]): string | undefined {
  if (rules.some(({ text }) => text === '')) return 'write the rule in the same line, after `remember`.';
  if (rules.length > RULES_MAX) return `one comment can have at most ${RULES_MAX} rules.`;
  if (rules.some(({ text }) => text.length > work.RULE_CHARACTERS_MAX))
    return `a rule has at most ${work.RULE_CHARACTERS_MAX} characters. Write a longer text into the file yourself.`;
  const secrets = secretsIn(rules.map(({ text }) => text).join('\n'), tokens);
  return secrets.length > 0 ? `the rule seems to contain a secret (${secrets.join(', ')}).` : undefined;
}

/** Adds the rules that the file lacks to the end of their section. */
export function withRules(file: string, rules: readonly Rule[]): string {
  const lines = file.trimEnd() === '' ? [] : file.trimEnd().split(/\r?\n/);
  const has = (text: string) => lines.some((line) => line === `- ${text}` || line.startsWith(`- ${text} ([`));
  const added = [...new Map(rules.map((rule) => [rule.text, rule])).values()]
    .filter(({ text }) => !has(text))
    .map(({ text, source }) => `- ${text} ([source](${source}))`);
  if (added.length === 0) return file;
  if (!lines.includes(REMEMBERED_HEADING)) lines.push(...(lines.length > 0 ? [''] : []), REMEMBERED_HEADING);
  const start = lines.indexOf(REMEMBERED_HEADING);
  const next = lines.findIndex((line, at) => at > start && /^#{1,6} /.test(line));
  const last = lines.findLastIndex((line, at) => line.trim() !== '' && (next === -1 || at < next));
  lines.splice(last + 1, 0, ...(last === start ? [''] : []), ...added);
  return [...lines, ''].join(file.includes('\r\n') ? '\r\n' : '\n');
}
