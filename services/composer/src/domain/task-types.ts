/** The words that identify each type of task. The weights were chosen with labelled issues; the README has the accuracy. */
import { type teams } from '@whoosh/contracts';

/** General words that point to a type only if no specific word does: "not" to a bug, "I would like" to a feature. */
export type Hint = 'problem' | 'wish' | 'question' | 'service';

export type TaskType = (typeof teams.TASK_TYPES)[number];

export interface TypeWords {
  readonly type: TaskType;
  /** The weight of a matching label. Labels count most, because a person chose them. */
  readonly labelWeight: number;
  readonly label: RegExp;
  readonly title: RegExp;
  readonly body: RegExp;
  /** The type in front of the title, as in conventional commits. */
  readonly prefix: RegExp;
  /** General words of other languages that point to this type. */
  readonly hint?: Hint;
}

export const TITLE_WEIGHT = 3;
export const TITLE_REPEAT_WEIGHT = 1;
export const PREFIX_WEIGHT = 5;
export const BODY_WEIGHT = 0.6;
/** Further words in the body do not increase the score. */
export const BODY_WORDS_MAX = 3;

export const HINT_WEIGHT = 1.5;
export const BODY_HINT_WEIGHT = 0.3;
export const BODY_HINTS_MAX = 2;

/** A title that begins with an article, or has the Japanese mark of a subject, says what happens. Wishes begin with a verb or a noun. */
export const STATEMENT = /^(?:(?:le|la|les|el|los|las|il|lo|gli|i|der|die|das|o|a|os|as|de|het) |l['’])|が/;
export const STATEMENT_WEIGHT = 1;
/** For a wish that names another service, such as Slack. */
export const WANTED_SERVICE_WEIGHT = 2;

/** Finds `fix: …`, `fix(page): …`, `[Bug] …` and `【bug】…`. */
const prefix = (names: string): RegExp =>
  new RegExp(`^(?:${names})(?:\\([^)]*\\))?!?[:：]|^[[【(][^\\]】)\\w]*(?:${names})[^\\]】)\\w]*[\\]】)]`);

/** With equal scores, the earlier type wins. */
export const TYPE_WORDS: readonly TypeWords[] = [
  {
    type: 'security',
    labelWeight: 6,
    label: /secur|vulnerab|\bcve\b|\bxss\b|\bprivacy\b/,
    title:
      /\b(?:securit\w*|vulnerabilit\w*|xss|csrf|ssrf|cve-\d+\S*|(?:sql|command|code) injection|exploit\w*|brute[- ]?force|encrypt\w*|sensitive data|exposure|privilege escalation|sanitiz\w*|content security policy|hardening|(?:leaked|bot|access|api) tokens?|credentials?|secrets?|rotat(?:e|ing) (?:the )?(?:keys?|passwords?|certificates?))\b/g,
    body: /\b(?:vulnerabilit\w*|xss|csrf|cve-\d+\S*|injection|exploit\w*|brute[- ]?force|attacker\w*|leak(?:ed)? of|leaked (?:token|secret|key)\w*|security advisory|csp|exposed in the logs|lockouts?)\b/g,
    prefix: prefix('security|sec'),
  },
  {
    type: 'bug_fix',
    hint: 'problem',
    labelWeight: 5,
    label:
      /\bbug\b|\bdefect|\bregression|\bcrash|kind\/bug|type[:/ ]*bug|\bbugfix|\bflake|\berror|\bbroken|\bfix\b|\bhotfix|\bincident/,
    title:
      /\b(?:bugs?|crash\w*|fix(?:e[sd]|ing)?|fail(?:s|ed|ing|ures?)?|errors?|exceptions?|broken|breaks|panics?|nil pointer|null pointer\w*|segfault\w*|deadlock\w*|hangs?|freez\w*|incorrect\w*|wrong\w*|doesn'?t|does not|do not|don'?t|isn'?t|not working|cannot|can'?t|unable|unexpected\w*|missing|lost|404|500|race condition)\b/g,
    body: /\b(?:to reproduce|steps to reproduce|describe the bug|expected behaviou?r|actual behaviou?r|stack ?trace|traceback|crash\w*|panic|null pointer|nil pointer|no longer works|exception|not working)\b/g,
    prefix: prefix('fix|bugfix|hotfix|bug'),
  },
  {
    type: 'optimization',
    labelWeight: 5,
    label: /\bperf\b|performance|\boptimi[sz]|\bspeed\b|\blatency|\bslow|\bmemory\b|efficien/,
    title:
      /\b(?:perf|performance|slow\w*|speed(?:[- ]?up)?|faster|optimi[sz]\w*|latency|throughput|memory (?:usage|consumption|footprint)|n\+1|cach(?:e|ing)|bottleneck\w*|inefficien\w*|expensive|benchmark\w*)\b/g,
    body: /\b(?:slow\w*|takes (?:a )?(?:very )?long|performance|latency|n\+1|bottleneck\w*|profil(?:e|er|ing)|cpu time|speed(?:s|ing)? up|seconds to load)\b/g,
    prefix: prefix('perf|performance'),
  },
  {
    type: 'integration',
    hint: 'service',
    labelWeight: 5,
    label: /integrat|\bconnectors?\b|\bwebhooks?\b|interop|third[- ]party|3rd[- ]party/,
    title:
      /\b(?:integrat\w*|connectors?|webhooks?|third[- ]party|single sign-on|sync(?:hroni[sz]e)? (?:with|to)|connect to|(?:plugin|adapter|bridge) for)\b/g,
    body: /\b(?:integrat\w*|connectors?|webhooks?|third[- ]party)\b/g,
    prefix: prefix('integration|connect'),
  },
  {
    type: 'refactoring',
    labelWeight: 5,
    label:
      /refactor|\btech(?:nical)?[- ]?debt|\bdebt\b|code[- ]?(?:quality|health|smell)|restructur|clean[- ]code/,
    title:
      /\b(?:refactor\w*|restructur\w*|reorgani[sz]\w*|rewrit\w*|simplify\w*|decoupl\w*|duplicat\w*|copy[/ -]?paste\w*|tech(?:nical)?[- ]debt|extract|split up|modulari[sz]\w*|legacy|clean(?:ing)?[- ]?up (?:the )?(?:code|service|class|module)\w*|rename)\b/g,
    body: /\b(?:refactor\w*|duplicat\w*|technical debt|convoluted|rewritten|simplif\w*|reusable|harder to work with|cruft)\b/g,
    prefix: prefix('refactor(?:ing)?'),
  },
  {
    type: 'migration',
    labelWeight: 5,
    label: /\bmigrations?\b|\bport(?:ing)?\b/,
    title:
      /\b(?:migrat(?:e|es|ing|ions?)|port(?:ing)? (?:\S+ ){0,3}to|mov(?:e|ing) (?:\S+ ){0,4}(?:to|from)|convert(?:ing)? (?:\S+ ){0,3}to|switch (?:over )?(?:from|to))\b/g,
    body: /\b(?:migrat(?:e|es|ed|ing|ions?)|cut-?over|backfill\w*|moved over|old (?:repo|site|system)|data transfer)\b/g,
    prefix: prefix('migrate|migration'),
  },
  {
    type: 'research',
    hint: 'question',
    labelWeight: 5,
    label:
      /research|\bspike\b|investigat|\bdiscovery\b|\bexploration\b|feasibility|\brfc\b|\bpoc\b|\banalysis\b|\bstudy\b|evaluat|prototyp|experiment|\br&d\b/,
    title:
      /\b(?:research\w*|spike|investigat\w*|explor(?:e|ation|ing)|evaluat\w*|feasibility|discovery|proof of concept|poc|prototype|compar(?:e|ison)|survey|study|paper|assess\w*|analy[sz]e|options for|possible \w+ for|rfc)\b/g,
    body: /\b(?:research\w*|investigat\w*|explor(?:e|ing)|evaluat\w*|feasibility|findings|research plan|interviews?|pros and cons|literature|paper)\b/g,
    prefix: prefix('spike|research|rfc'),
  },
  {
    type: 'maintenance',
    labelWeight: 4,
    label:
      /mainten|\bchore\b|clean[- ]?up|dependenc|\bci\b|\bcd\b|housekeeping|\bbuild\b|\binfra\w*|\btooling\b|deprecat|\bdocs?\b|documentation|\btests?\b|\btesting\b|\bdevops\b|\bupgrade\b/,
    title:
      /\b(?:updat\w*|upgrad\w*|bump\w*|dependenc\w*|dependabot|renovate|deprecat\w*|clean(?:ing)?[- ]?up|unused|outdated|chore|housekeeping|typos?|lint\w*|ci|github actions|travis|changelog|readme|licen[cs]es?|remove|pin|configure)\b/g,
    body: /\b(?:dependabot|renovate|dependenc\w*|deprecated|unused|outdated|github actions|travis|changelog|end of life|eol)\b/g,
    prefix: prefix('chore|ci|build|docs|style|test'),
  },
  {
    type: 'feature_development',
    hint: 'wish',
    labelWeight: 3,
    label:
      /enhancement|\bfeat(?:ure)?\b|feature[- ]request|type\/feature|\bnew\b|user story|\bstory\b|improvement|suggestion|\bidea\b|proposal|\brequest\b/,
    title:
      /\b(?:add\w*|support\w*|implement\w*|creat\w*|introduc\w*|allow\w*|enabl\w*|provid\w*|new|features?|build|option(?:al)? to|ability to|exports?|imports?|flags?|mode|design|define|as an? \w+)\b/g,
    body: /\b(?:feature request|describe the solution|user story|as an? \w+,? i (?:want|need)|acceptance criteria|it would be (?:nice|great)|add support|ability to|would like)\b/g,
    prefix: prefix('feat|feature|enhancement'),
  },
];
