/** Decides about the lines that no tests follow. Any of them can fail CI, but an unknown one could also upload something. */
import { installsAndTests, rewritesSources } from '@whoosh/ecosystems';
import { CHECK_WORD, roleOfTitle } from '../read/titles.ts';
import { demandsCleanTree } from '../translate/format-checks.ts';
import { hasTestLine, type JobLine, type TranslatedJob } from '../translate/job-facts.ts';
import { isBuild, isUtility } from '../translate/roles.ts';
import { type LeftOut } from '../../../plan/plan.ts';
import { pathInRepository } from '../../../repository/paths.ts';
import { type ReachedCommand } from '../../../shell/reach.ts';

/** The checkout serves further checks. */
const CLEANS_UP = /^(?:rm|mv|p?kill|trap|wait|sed -i|git (?!diff|status|grep|ls-files|--no-pager))/;
const ASSERTS = /(?:^|\| *)(?:! )?(?:test|\[\[?|grep|diff|cmp|jq -e|curl|wget) |\bexit [1-9]/;
const WRITTEN = /(?<=(?:> *| -o | --output\S*[ =]|tee )"?)(?!\/dev\/)[\w./-]+|^\w+(?==)/g;
const GENERATES = /\b(?:generate|codegen|tidy|combine)\b/;
/** Such a command only converts the results of the tests. A report of coverage can have a threshold in its settings. */
export const CONVERTS = /^(?!\S+ report).*(?:cover(?:age)?\b|lcov|junit)/;
const TAKES_LONG = /bench|fuzz|\bperf|mutat|link-?check|audit| --release/i;
const MAY_SEND =
  /https?\b|fetch|socket|request|curl|\bnet\b|spawn|exec|subprocess|system\(|upload|publish|deploy|token|sdk/i;

/** A `preparation` runs only for a later check, an `unknown` line is reported, and an `idle` one checks nothing. */
export type LateKind = 'build' | 'check' | 'preparation' | 'unknown' | 'idle';

export function isInstall({ role, installs }: JobLine): boolean {
  return role === 'install' || installs !== undefined;
}

export function isPlainUtility({ reached }: JobLine): boolean {
  return reached.every(({ bare, isFollowed }) => isFollowed || isUtility(bare));
}

export function kindOfLateLine(line: JobLine, job: TranslatedJob): LateKind {
  const { text, title = '', reached, prelude } = line;
  if (isInstall(line)) return 'preparation';
  if (/\|\| (?:true|:); \}$/.test(text)) return 'idle';
  if (text.endsWith('& }')) return 'preparation';
  if (isBuild(reached)) return /cross/.test(text) ? 'unknown' : 'build';
  const check = line.mayLackSomething || TAKES_LONG.test(text + title) ? 'unknown' : 'check';
  const asserts = ASSERTS.test(text) || demandsCleanTree(line);
  if (isPlainUtility(line)) {
    // The command whose exit code it reads is a check of its own.
    if ([...prelude, text].some((it) => it.includes('$?'))) return 'idle';
    if (asserts || reached[0]?.isFollowed) return check;
    return reached.some(({ bare }) => CLEANS_UP.test(bare)) ? 'idle' : 'preparation';
  }
  if (CHECK_WORD.test(text)) return check;
  if (GENERATES.test(text) || rewritesSources(text)) return 'preparation';
  if (CONVERTS.test(text) && !asserts) return 'idle';
  const isLocal = reached.every((it) => it.isFollowed || isUtility(it.bare) || isOfflineScript(it, job));
  return isLocal || CHECK_WORD.test(title) || looksLikeTests(line) ? check : 'unknown';
}

/** Such an assertion is about what a job has published, or reads a file or variable that a left-out line writes. */
export function assertsOnLeftOut(line: JobLine, job: TranslatedJob, dropped: readonly LeftOut[]): boolean {
  if (!isPlainUtility(line) || line.reached[0]?.isFollowed || demandsCleanTree(line)) return false;
  const words = line.text.split(/[^\w./-]+/);
  return [...job.leftOut, ...dropped].some(
    ({ text, reason }) =>
      (reason === 'publishes' && !hasTestLine(job)) || text.match(WRITTEN)?.some((it) => words.includes(it)),
  );
}

export function looksLikeTests(line: JobLine): boolean {
  const { text, title = '' } = line;
  const start = text.split(' ', 3).join(' ');
  return (
    !isPlainUtility(line) &&
    !/cover|report/.test(text) &&
    !TAKES_LONG.test(text + title) &&
    [start, title].some((it) => roleOfTitle(it) === 'tests')
  );
}

/** Whether a command runs a file of the repository, or inline code, that shows no use of the network or of other programs. */
function isOfflineScript({ bare, words, folder }: ReachedCommand, { view }: TranslatedJob): boolean {
  const path = /^(?:\S+ )??([\w./-]+\.\w{2,3})(?: |$)/.exec(bare)?.[1];
  const source =
    /^-[ec]$/.test(words[1] ?? '') && !installsAndTests(bare)
      ? bare
      : path && view.folderAt('').text(pathInRepository(folder, path) ?? '');
  return Boolean(source) && !MAY_SEND.test(`${bare}\n${source}`);
}
