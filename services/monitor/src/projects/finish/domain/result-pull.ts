/** The pull request from the project branch into the base, and what it asks of a person. */
import { type briefs, type work } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { codeSpan, sanitizeLine, shortCommit, someOf } from '@whoosh/pull-request-text';
import { spaceClosingPhrases } from '@whoosh/stdx';
import { code } from '../../../base/domain/markdown.ts';
import { type Need } from '../../domain/facts.ts';
import { type Verdict } from '../trial/domain/decide.ts';
import { idList } from '../trial/domain/verdict-text.ts';

const TITLE_CHARACTERS_MAX = 150;
const SUMMARY_CHARACTERS_MAX = 1_000;
const NAME_CHARACTERS_MAX = 200;
const REMARKS_MAX = 20;
const REMARK_CHARACTERS_MAX = 300;

/** It names the brief without a closing word, because a merge with open criteria must not close it. */
export function resultHead(
  brief: { readonly issue: number; readonly title: string },
  verdict: Verdict | undefined,
): { readonly title: string; readonly lead: string; readonly isDraft: boolean } {
  const name = brief.title.replace(/^\W*design brief\W*/i, '') || brief.title;
  const title = sanitizeLine(`Project: ${name}`, TITLE_CHARACTERS_MAX);
  const about = `This is the result of the brief #${brief.issue}.`;
  if (verdict === undefined)
    return { title, isDraft: true, lead: `${about} **It has changed, and is not verified again yet.**` };
  if (!verdict.isComplete)
    return {
      title,
      isDraft: true,
      lead: `${about} **The project is not done.** A merge does not make open criteria met.`,
    };
  return {
    title,
    isDraft: false,
    lead: `${about} Its steps are merged, and an agent has tried the product.${judgement(verdict)}`,
  };
}

/** The pull requests of the steps have the details, and the comments of their reviewers. */
export function builtText(summary: string | undefined, steps: readonly briefs.StepView[]): string {
  const rows = steps.flatMap(({ status, title, pull_request: pull }) =>
    status === 'merged'
      ? `- ${sanitizeLine(title, TITLE_CHARACTERS_MAX)}${pull === null ? '' : ` (#${pull.number})`}`
      : [],
  );
  const about = summary === undefined ? '' : `: ${sanitizeLine(summary, SUMMARY_CHARACTERS_MAX)}`;
  return rows.length === 0 ? '' : `**What was built**${about}\n\n${rows.join('\n')}`;
}

/** WHOOSH has merged the steps, so no person has read these findings yet. */
export function remarksText(
  steps: readonly briefs.StepView[],
  findings: ReadonlyMap<string, readonly work.Finding[]>,
): string {
  const remarks = steps.flatMap(({ status, task_id: id, pull_request: pull }) =>
    status === 'merged' && pull !== null
      ? (findings.get(id ?? '') ?? []).map((finding) => ({ ...finding, pull: `#${pull.number}` }))
      : [],
  );
  if (remarks.length === 0) return '';
  const rows = remarks.slice(0, REMARKS_MAX).map(({ pull, path, text }) => {
    const place = path === null ? pull : `${pull}, ${codeSpan(path, NAME_CHARACTERS_MAX)}`;
    return `- ${place}: ${sanitizeLine(text, REMARK_CHARACTERS_MAX)}`;
  });
  const rest = remarks.slice(REMARKS_MAX).map(({ pull }) => pull);
  if (rest.length > 0) rows.push(`- ${rest.length} more in ${[...new Set(rest)].join(', ')}`);
  return `**Remarks from the last review of each step.** A later change can have settled one.\n\n${rows.join('\n')}`;
}

export function resultBody(...parts: readonly string[]): string {
  return spaceClosingPhrases(parts.filter((part) => part !== '').join('\n\n'));
}

function judgement({ criteria }: Verdict): string {
  const ids = idList(criteria.filter(({ status }) => status === 'for_person'));
  return ids === '' ? '' : ` Only a person can judge ${ids}: a merge says that you are satisfied.`;
}

export function mergeNeed({ number, url, headCommit }: PullRequest, verdict: Verdict): Need {
  return {
    review: { number, url },
    key: `result_${number}_${shortCommit(headCommit)}`,
    text: `**Please review and merge #${number}**, the result of the project. Then the project is done.${judgement(verdict)}`,
  };
}

export function conflictNeed(pull: PullRequest, branch: string, files: readonly string[]): Need {
  const place = files.length === 0 ? '' : ` in ${names(files)}`;
  return {
    key: `result_conflict_${shortCommit(pull.headCommit)}`,
    text: `**The result #${pull.number} conflicts with ${code(pull.baseBranch)}**${place}. Merge ${code(pull.baseBranch)} into ${code(branch)} and resolve the conflict. WHOOSH then runs the acceptance tests again.`,
  };
}

export function redCiNeed(pull: PullRequest, branch: string, failed: readonly string[]): Need {
  return {
    key: `result_ci_${shortCommit(pull.headCommit)}`,
    text: `**CI fails on the result #${pull.number}**: ${names(failed)}. Run it again, or push a repair to ${code(branch)}.`,
  };
}

/** @param problem a clause that says why WHOOSH has no open pull request into the base */
export function byHandNeed(key: string, problem: string, branch: string, base: string): Need {
  return {
    key: `result_${key}`,
    text: `**${code(base)} does not have the result of the project**, because ${problem}. The project can be done once ${code(base)} has the commits of ${code(branch)}.`,
  };
}

function names(items: readonly string[]): string {
  return someOf(items, (item) => codeSpan(item, NAME_CHARACTERS_MAX), ', ');
}
