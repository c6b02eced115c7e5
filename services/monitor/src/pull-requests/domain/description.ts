/** Title and text of the pull request. What a person needs for the decision comes first, and details are folded. */
import { type previews, type proof, type taskPlans, type untested, type work } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import {
  CELL,
  checkDetails,
  countExpectations,
  foldedSection,
  furtherItems,
  names,
  NAMES_MAX,
  notCheckedLead,
  sanitizeLine,
  sanitizeMarkdown,
  shortCommit,
  UNTESTED_ROW,
  warningList,
  rowTable,
} from '@whoosh/pull-request-text';
import { assert, spaceClosingPhrases } from '@whoosh/stdx';
import { filesUrl } from '../../tasks/domain/forge-urls.ts';
import { mention, type Requester } from '../../tasks/domain/requester.ts';
import { type Work } from '../../tasks/domain/work.ts';
import { criteriaDetails } from './criteria-text.ts';
import { type Evidence, isDone } from './evidence.ts';
import { previewText } from './preview-text.ts';
import { folded, type ResultText } from './pull-request-text.ts';
import { type Readiness } from './readiness.ts';
import { criteriaVerdict } from './step-criteria.ts';
import { figures, screenshotList } from './screenshots.ts';
import { caveatOf, headDetails, headRows, reviewVerdict } from './verdicts.ts';
import { setupOffer, setupText } from './setup-text.ts';
import { untestedLines } from './untested.ts';
import { consentOffer } from './consent-offer.ts';

const TITLE_CHARACTERS_MAX = 200;
/** The judgement decides whether a pull request is a draft, not the title that an agent has chosen. */
const IN_PROGRESS = /^((wip:|\[wip\]:?)\s*)+/i;
const LATER_SUMMARY_CHARACTERS_MAX = 400;
const LATER_SUMMARIES_SHOWN_MAX = 3;

export interface DescribedResult extends ResultText {
  readonly description?: string | undefined;
  readonly search?: untested.Search | undefined;
  readonly setup?: work.VerifiedSetup | undefined;
  readonly planDifferences?: taskPlans.PlanDifferences | undefined;
  readonly preview?: previews.Preview | undefined;
  readonly screenshots?: readonly proof.Screenshot[] | undefined;
}

export interface DescriptionParts {
  readonly issue: {
    readonly number: number;
    readonly title: string;
    readonly url?: string | null;
    readonly requester?: Requester | undefined;
    readonly work?: Pick<Work, 'request'>;
  };
  /** Oldest first. */
  readonly results: readonly DescribedResult[];
  readonly evidence: Evidence;
  readonly readiness: Readiness;
  /** What the monitor has found in the files and commits. */
  readonly warnings: readonly string[];
  /** Markdown for one line. */
  readonly cost: string;
}

export function pullRequestText(parts: DescriptionParts): { title: string; body: string } {
  const { issue, evidence } = parts;
  const done = parts.results.filter(isDone);
  const newest = done.at(-1);
  assert(newest, 'a pull request has a result');
  const chosen = done.findLast((result) => result.title !== null)?.title ?? issue.title;
  const title = sanitizeLine(chosen, TITLE_CHARACTERS_MAX).replace(IN_PROGRESS, '');
  const body = paragraphs(
    ...summary(parts),
    setupText(newest),
    ...story(done),
    laterHeadNote(evidence),
    preview(done, evidence),
    screenshots(done, evidence),
    ...details(parts),
    recognisedList(done.findLast(({ recognised }) => recognised.length > 0)?.recognised ?? []),
    issue.requester?.role === undefined ? '' : `Requested by ${mention(issue.requester)} in WHOOSH.`,
    `Written by ${CELL.name(newest.agent)} for ${workRules(issue.work).reusesIssue ? 'the schedule in' : 'this issue: closes'} #${issue.number}`,
  );
  return { title: title === '' ? `Issue ${issue.number}` : title, body };
}

/** For a pull request whose text a person has edited. */
export function tableComment(parts: DescriptionParts): string {
  return paragraphs(
    ...summary(parts),
    preview(parts.results.filter(isDone), parts.evidence),
    screenshots(parts.results.filter(isDone), parts.evidence),
    ...details(parts),
    'A person has edited the text of this pull request, so WHOOSH keeps this table current instead of the one there.',
  );
}

function paragraphs(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

/** The table, and directly below it all that limits what it says. */
function summary({ issue, evidence, readiness, warnings, cost, results }: DescriptionParts): string[] {
  const criteria = criteriaVerdict(evidence.criteria, CELL);
  const differences = results.findLast(isDone)?.planDifferences;
  const places = untestedLines(issue, results, evidence.change);
  const table = rowTable(`Commit ${shortCommit(evidence.head)}`, heading(readiness, evidence), [
    ...(differences === undefined ? [] : [{ name: 'Plan', lines: differenceLines(differences) }]),
    ...(criteria === undefined ? [] : [{ name: 'Criteria', ...criteria }]),
    ...Object.values(headRows(evidence, CELL)),
    ...headDetails(evidence, CELL, filesUrl(issue, evidence.submitted)),
    ...(places.length === 0 ? [] : [{ name: UNTESTED_ROW, lines: places }]),
    { name: 'Review', ...reviewVerdict(evidence, CELL) },
    { name: 'Cost', lines: [cost] },
  ]);
  const passed = evidence.checks?.filter(({ status }) => status === 'passed') ?? [];
  const inTable = [...(evidence.proof?.weakened ?? []), ...passed.map(({ note }) => note)];
  const notices = evidence.notices.filter((notice) => !inTable.includes(notice));
  // The checks of a setup do not run on the base.
  const checks = workRules(issue.work).writesEnvironment ? undefined : evidence.checks;
  const lead = notCheckedLead(checks);
  return [
    lead,
    table,
    warningList([...warnings, ...notices]),
    consentOffer(evidence),
    lead === '' ? setupOffer(checks) : '',
  ];
}

function differenceLines({ unplanned, unchanged }: taskPlans.PlanDifferences): string[] {
  const lines = [
    ...(unplanned.length === 0 ? [] : [`**Not in the plan:** ${names(unplanned, CELL)}`]),
    ...(unchanged.length === 0 ? [] : [`**Planned, but not changed:** ${names(unchanged, CELL)}`]),
  ];
  return lines.length === 0 ? ['It changes exactly the files of the accepted plan'] : lines;
}

function heading(readiness: Readiness, evidence: Evidence): string {
  if (readiness.state === 'ready') return `Ready for review${caveatOf(evidence)}`;
  const state = `Not ready${readiness.state === 'waiting' ? ' while' : ', because'} ${readiness.reason}`;
  return [state, ...countExpectations(evidence.proof)].join('. ');
}

/** The newest account of the whole change, and what later rounds have changed since. */
function story(done: readonly DescribedResult[]): string[] {
  const start = Math.max(
    0,
    done.findLastIndex(({ description }) => description !== undefined),
  );
  const whole = done[start];
  const later = done
    .filter(({ head }, index) => index > start && head !== done[index - 1]?.head)
    .map(({ summary: text }) => `- ${sanitizeLine(text, LATER_SUMMARY_CHARACTERS_MAX)}`);
  const title = 'Changed since then';
  const list = later.join('\n');
  return [
    folded(spaceClosingPhrases(sanitizeMarkdown(whole?.description ?? whole?.summary ?? ''))),
    later.length > LATER_SUMMARIES_SHOWN_MAX ? foldedSection(title, list) : list && `${title}:\n\n${list}`,
  ];
}

function laterHeadNote({ head, change, submitted }: Evidence): string {
  if (head === submitted) return '';
  const [present, described] = [shortCommit(head), shortCommit(submitted)];
  return change === submitted
    ? `Commit ${present} only merges the base branch into the agent's commit ${described}.`
    : `**This text describes commit ${described}.** It does not cover what was pushed since then.`;
}

function preview(done: readonly DescribedResult[], { change }: Evidence): string {
  const newest = done.findLast((result) => result.preview)?.preview;
  if (newest === undefined || newest.commit === change) return previewText(newest);
  return foldedSection(`Pictures of the earlier commit ${shortCommit(newest.commit)}`, previewText(newest));
}

function screenshots(done: readonly DescribedResult[], { change }: Evidence): string {
  const result = done.findLast((each) => (each.screenshots?.length ?? 0) > 0);
  if (result?.screenshots === undefined) return '';
  if (result.head === change) return screenshotList(result.screenshots);
  const title = `Screenshots of the earlier commit ${shortCommit(result.head ?? '')}`;
  return foldedSection(title, paragraphs(...figures(result.screenshots)));
}

/** What the table has no room for. */
function details({ issue, evidence }: DescriptionParts): string[] {
  const { checks = [], criteria, proof: found } = evidence;
  const rest = (title: string, all: readonly string[], show: (item: string) => string): string => {
    const rows = all.slice(NAMES_MAX).map((item) => `- ${show(item)}`);
    return rows.length === 0 ? '' : foldedSection(title, rows.join('\n'));
  };
  return [
    criteriaDetails(criteria),
    checkDetails(checks),
    rest('Further tests that are removed or weakened', found?.weakened ?? [], (line) => CELL.text(line)),
    rest('Further tests that fail before and pass now', found?.tests ?? [], (name) => CELL.name(name)),
    ...furtherItems(headDetails(evidence, CELL, filesUrl(issue, evidence.submitted))),
  ];
}

function recognisedList(recognised: readonly string[]): string {
  if (recognised.length === 0) return '';
  const rows = recognised.map((line) => `- ${sanitizeLine(line, 1_000)}`).join('\n');
  return foldedSection(
    'What WHOOSH has recognised in the files of the repository',
    `${rows}\n\n\`.whoosh.yaml\` can set it differently.`,
  );
}
