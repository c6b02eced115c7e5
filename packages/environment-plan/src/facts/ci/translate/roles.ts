/** Decides what a statement is good for, by the commands that it reaches. */
import {
  auditsDependencies,
  buildsProject,
  LINT_RULES,
  runnerCommand,
  skipsTests,
  taskNames,
} from '@whoosh/ecosystems';
import { type LeftOutReason } from '../../../plan/plan.ts';

import { type ReachedCommand } from '../../../shell/reach.ts';

/** Matches `test:unit`, `run_tests` and `runtests`. */
const TEST_NAME = /(?:^|[-_:]|run|unit)(?:tests?|specs?)(?:$|[-_:])/i;
/** Matches `test:prepare` and `create-test-db`. */
const PREPARATION_NAME =
  /(?:^|[-_:])(?:prep\w*|setup|init|create|seed|migrat\w+|install|build|gen\w*|deps|env|db|data|up|down|start|stop|clean\w*|reset|report)(?:$|[-_:])/;
/** Matches `bench`, `test:perf` and `py313-bench-core`, but not `test-benchmark-parser`. */
const BENCHMARK_NAME = /^bench|[-_:](?:bench\w*|fuzz|perf|load)$|^(?!test)\w+-bench[\w-]*$/;
export const CONTAINER_COMMAND = /^(?:sudo )?(?:docker|podman)(?:-compose)? (?!--version)/;
export const BROWSER =
  /^(?:\S*\/)?(?:(?:playwright|cypress) (?:install|test|run)|(?:karma|playwright-test|web-test-runner|wtr|testem|wdio|testcafe|nightwatch|chromedriver|test-storybook)\b|ng (?:test|e2e)\b)|^\S*rails (?!.*\btest )(?:.* )?test:system/;
/** Installers that are piped into a shell come from hosts that a checkout cannot reach. */
const MACHINE =
  /^(?:sudo|systemctl|service|apt(?:-\w+)?|add-apt-repository|apk|dnf|yum|dpkg|snap|brew|choco|pacman|zypper|gh|kind|minikube|(?:user|group)add|add(?:user|group)|update-ca-certificates|locale-gen)(?: |$)|^(?:rm|mv|cp|ln|install) .* \/(?:usr|etc|var\/(?:lib|cache))\/\S*$|^(?:ba)?sh(?: -s?(?: .*)?)?$|^git (?:fetch|pull|submodule|lfs)\b/;
const DOWNLOAD = /^(?:curl|wget|git clone) .*(?:https:\/\/|ssh:\/\/|\bgit@)(?!localhost|127\.)/;
export const HOOKS = /^(?:pre-commit|prek) run/;
/** A job can fetch its commit by hand, and WHOOSH has the checkout already. */
const CHECKOUT =
  /^git (?:clone .* \.$|init(?: -q)?(?: \.)?$|remote add origin |(?:checkout|switch|reset) .*(?:0000000|\bchange$|FETCH_HEAD|\$\{?(?:GITHUB|GITEA|CI|DRONE)_))/;
/** The commits of a checkout are not those of the pull request. */
const READS_HISTORY = /^commitlint/;
/** A job can install WHOOSH and prove the change, which must not start a proof inside of a proof. */
const OWN_PROOF =
  /^(?:\S*\/)?whoosh(?:\.mjs)? |^(?:curl|wget|\w+ i(?:nstall)?) .*\bwhoosh[\w.-]*\.(?:tgz|git)\b/;
/** Nobody reads what a setup prints. */
const WITHOUT_EFFECT =
  /^(?:echo|printf|ls|pwd|printenv|cat|which|true|:)(?: |$)|^env$|^\S+ (?:--version|-[vV]|version)$/;

const UTILITY =
  /^(?:mkdir|cp|touch|ln|chmod|tar|(?:g|un)?zip|cat|echo|printf|sleep|cd|export|set|tee|ls|du|df|wc|head|tail|sort|tr|cut|awk|sed|jq|find|test|\[|grep|diff|cmp|exit|true|break|git|rm|mv|p?kill|trap|wait|(?:curl|wget) .*(?:localhost|127\.0\.0\.1)\S*)(?: |$)/;
/** These options decide only about output, coverage, speed and the end after a failure. The first ones take a value. */
const CHOOSES_NO_TESTS = new RegExp(
  [
    / --?(?:cov(?:-report|-config|ermode|erprofile|erpkg)?|junit-?xml|reporters?|tb) [^-\s]\S*| -[np] (?:auto|\d+)(?!\S)/,
    / --?(?:v+|q|verbos|cov|race|report|junit|color|ci\b|timeout|count|parallel|tb=|durations|max(?:fail|Workers))\S*(?: \d\w*)?/,
    / --?(?:[sx]v*|r[aA]|json|failfast|(?:no-)?bail|no-?input|runInBand|forceExit|silent|continue-on-collection-errors)(?!\S)/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

export type Role = 'tests' | 'lint' | 'setup';

/** A runner decides. Where none is seen, the name of a script does. */
export function roleOf(reached: readonly ReachedCommand[]): Role {
  const names = reached.flatMap(({ bare }) => (skipsTests(bare) ? [] : taskNames(bare)));
  if (taskNames(reached[0]?.bare ?? '').some((name) => BENCHMARK_NAME.test(name))) return 'setup';
  if (startsRunner(reached)) return 'tests';
  const ends = reached.filter(({ bare, isFollowed }) => !isFollowed && !WITHOUT_EFFECT.test(bare));
  const lints = ({ bare }: ReachedCommand): boolean => LINT_RULES.isLintCommand(bare);
  const builds = names.some((name) => /build|compile/.test(name));
  if (reached.slice(0, 1).some(lints) || (!builds && ends.length > 0 && ends.every(lints))) return 'lint';
  return names.some((name) => TEST_NAME.test(name) && !PREPARATION_NAME.test(name)) ? 'tests' : 'setup';
}

export function isUtility(bare: string): boolean {
  return UTILITY.test(bare);
}

/** The commands inside of a followed script count by themselves. */
export function checksNothing({ bare, isFollowed }: ReachedCommand): boolean {
  return (
    isFollowed ||
    /^(?:echo|printf|mkdir|rm|cp|touch|sleep|cd|set|export|tee|true|\S+ install)(?: |$)/.test(bare)
  );
}

export function containerCommands(reached: readonly ReachedCommand[]): ReachedCommand[] {
  return reached.filter(({ bare }) => CONTAINER_COMMAND.test(bare));
}

export function needsDocker(reached: readonly ReachedCommand[]): boolean {
  return containerCommands(reached).length > 0;
}

export function startsRunner(reached: readonly ReachedCommand[]): boolean {
  return reached.some(({ bare }) => runnerCommand(bare) !== undefined);
}

export function isBuild(reached: readonly ReachedCommand[]): boolean {
  return reached.some(({ bare }) => buildsProject(bare));
}

/** @param own the commands of the statement itself, without those of its scripts, which often use them only under a condition */
export function findObstacle(
  text: string,
  own: readonly ReachedCommand[],
  reached: readonly ReachedCommand[],
): LeftOutReason | undefined {
  const has = (commands: readonly ReachedCommand[], pattern: RegExp): boolean =>
    commands.some(({ bare }) => pattern.test(bare));
  if (needsDocker(reached)) return 'docker';
  if (has(reached, BROWSER)) return 'browser';
  if (has(own, MACHINE)) return 'machine';
  if (roleOf(reached) === 'tests') return undefined;
  if (has(own, OWN_PROOF)) return 'not_needed';
  if (has(own, CHECKOUT) && (text.includes('0000000') || own.every(({ folder }) => folder === '')))
    return 'not_needed';
  if (has(own, DOWNLOAD) || has(reached, HOOKS) || own.some(({ bare }) => auditsDependencies(bare)))
    return 'download';
  const isIdle =
    own.length > 0 && !text.includes('>') && own.every(({ words }) => WITHOUT_EFFECT.test(words.join(' ')));
  const onlyReports =
    /GIT(?:HUB|EA)_(?:OUTPUT|STEP_SUMMARY)/.test(text) &&
    roleOf(reached) === 'setup' &&
    !isBuild(reached) &&
    !/\bexit [1-9]/.test(text);
  return isIdle || onlyReports || has(reached, READS_HISTORY) ? 'not_needed' : undefined;
}

/** Two commands with the same signature run the same tests, apart from coverage and output. */
export function testSignature(reached: readonly ReachedCommand[]): string {
  const [first] = reached;
  const runners = reached.flatMap(({ bare, folder }) =>
    runnerCommand(bare) ? `${folder}: ${runnerCommand(bare)}` : [],
  );
  // The arguments of a script can choose other tests.
  const isPlain =
    runners.length > 0 && !(first?.isFollowed && first.bare.replace(' run ', ' ').split(' ').length > 2);
  return (
    isPlain ? runners.join('\n') : `${first?.folder}: ${reached.map(({ bare }) => bare).join('\n')}`
  ).replaceAll(CHOOSES_NO_TESTS, '');
}
