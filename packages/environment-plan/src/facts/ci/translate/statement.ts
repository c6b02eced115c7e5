/** Translates one statement with the knowledge of its ecosystem, and adds its lines to the job. */
import {
  choosesOtherPlatform,
  type CommandTranslation,
  findLanguage,
  type Folder,
  LINT_RULES,
  quote,
  RECOGNISED,
  splitFolderOption,
  type Statement,
} from '@whoosh/ecosystems';
import { type LeftOutReason, type Line } from '../../../plan/plan.ts';
import { pathInRepository } from '../../../repository/paths.ts';

import { unwrapLine } from '../../../shell/unwrap.ts';
import { findMissing } from '../read/expressions.ts';
import { type Step } from '../read/steps.ts';
import { onlyLints } from '../read/titles.ts';
import { checkedBy } from './checked.ts';
import { withoutContainerWrapper } from './container-wrapper.ts';
import { countFormatters, demandsCleanTree } from './format-checks.ts';
import { inspect } from './inspect.ts';
import { type JobDraft, type JobLine, leave } from './job-facts.ts';
import { addContainerCommand, addPrograms, addSystemPackages, addTools } from './machine.ts';

import { publishes } from './publishing.ts';
import { isBuild, isUtility, roleOf } from './roles.ts';

/** One entry of a matrix would run only a part of the tests. */
const SHARD = / --(?:test-)?shard[= ]\d+\/\d+| --(?:splits|group|shard-id|num-shards)[= ]\d+/g;
const PREPARES =
  /(?<![a-z])(?:install|i|ci|add|get|sync|vendor|download|gen\w*|setup|prepare|config)(?![a-z])/;
const LEAVES_GAP: readonly LeftOutReason[] = ['container', 'docker', 'browser', 'download', 'publishes'];

export function addStatement(draft: JobDraft, { form }: Statement, written: Line, step: Step): void {
  const line = form === 'command' ? inOwnFolder(written) : written;
  const folder = line.folder === undefined ? undefined : draft.view.folderAt(line.folder);
  // The usual form `if [ -f FILE ]; then INSTALL; fi` is decided now, so that the install can be cached.
  const [, guard = '', guarded = ''] = /^if \[ -f ([\w./-]+) \]; then ([^;&|]+); fi$/.exec(line.text) ?? [];
  const isKnown = folder?.has(guard) === true;
  const text = (isKnown ? guarded : line.text)
    .replaceAll(SHARD, '')
    .replace(/^sudo (?:-i )?-i?u postgres /, 'PGUSER=postgres ')
    .replace(/^sudo (?=mysql)/, '');
  const known = (form === 'command' || isKnown) && folder && translate(draft, { ...line, text }, folder);
  const translation: CommandTranslation = known || { run: [text] };
  const { tools = [], env, install = [], run = [], installsProject, systemPackages = [] } = translation;
  if (tools.length + install.length + run.length === 0) leave(draft, { ...line, text }, 'not_needed');
  if (translation.isSecondBuild) draft.gap ??= 'second_build';
  addTools(draft, tools, step.file);
  for (const { name, file = step.file } of systemPackages) addSystemPackages(draft, [name], file);
  Object.assign(draft.env, env);
  const installs = installsProject ? findLanguage(text)?.extension : undefined;
  for (const each of install) addLine(draft, { ...line, text: each, installs }, step, 'install');
  for (const each of run)
    addLine(draft, { ...line, text: each, installs }, step, install.length > 0 ? 'setup' : undefined);
}

function translate(
  { lines }: JobDraft,
  { text: command, env }: Line,
  folder: Folder,
): CommandTranslation | undefined {
  const language = findLanguage(command);
  return language?.translate?.(command, {
    folder,
    env,
    findProject: () =>
      RECOGNISED.values()
        .filter((it) => (it.basedOn ?? it).workflow === language)
        .map((it) => it.recogniser.recognise(folder, LINT_RULES))
        .find(Boolean),
    installed: lines.filter(({ role }) => role === 'install').map((it) => it.text),
  });
}

function addLine(
  draft: JobDraft,
  line: Omit<JobLine, 'role' | 'reached'>,
  step: Step,
  knownRole?: JobLine['role'],
): void {
  const { reached, obstacle: found } = inspect(draft, line);
  const role = knownRole ?? (isInLintStep(reached, step) ? 'lint' : roleOf(reached));
  const obstacle = knownRole ? undefined : found;
  const { isCheckedLater = false } = step;
  const mayFail = step.mayFail && !isCheckedLater;
  // WHOOSH waits for its servers itself, but not for a process in the background.
  const waitsInVain = /^sleep \S+$/.test(line.text) && !draft.lines.some(({ text }) => text.endsWith('& }'));
  const inner = line.startedBy ? undefined : unwrap(draft, line, obstacle);
  if (inner !== undefined) for (const each of inner) addLine(draft, each, step);
  else if (obstacle === 'docker' && role !== 'tests') addContainerCommand(draft, line, reached);
  else if (obstacle !== undefined || waitsInVain)
    leave(draft, line, obstacle ?? 'not_needed', checkedBy(reached, draft.view));
  else if (role === 'setup' && isCrossBuild(line, reached)) leave(draft, line, 'matrix', { role: 'variant' });
  else if (mayFail && (role === 'tests' || role === 'lint')) leave(draft, line, 'optional');
  else if (role === 'setup' && !mayFail && demandsCleanTree(line) && countFormatters(draft.lines, line) > 0)
    addFormatCheck(draft, line);
  else {
    addPrograms(draft, line, reached);
    const mayLackSomething =
      draft.leftOut.some(({ reason }) => LEAVES_GAP.includes(reason)) ||
      findMissing(JSON.stringify(step.env)) !== undefined;
    const text = mayFail ? `{ ${line.text} || true; }` : line.text;
    draft.lines.push({ ...line, text, role, reached, title: step.name, isCheckedLater, mayLackSomething });
  }
}

/** Each step of a pipeline has a container of its own. One that only lints prepares nothing for the tests, whatever its programs are. */
function isInLintStep(reached: JobLine['reached'], { image, name }: Step): boolean {
  return (
    image !== undefined &&
    onlyLints(name) &&
    roleOf(reached) === 'setup' &&
    !isBuild(reached) &&
    reached.some(({ bare, isFollowed }) => !isFollowed && !isUtility(bare)) &&
    !reached.some(({ bare }) => PREPARES.test(bare))
  );
}

/** A cross build compiles all dependencies again, and nothing here can run its result. */
function isCrossBuild({ text, env }: Line, reached: JobLine['reached']): boolean {
  const variables = Object.entries(env).map((pair) => pair.join('='));
  return isBuild(reached) && [text, ...variables].some(choosesOtherPlatform);
}

/** Returns the commands inside of a script that cannot run as a whole. */
function unwrap(
  { view }: JobDraft,
  line: Line,
  obstacle: LeftOutReason | undefined,
): readonly Line[] | undefined {
  if (obstacle === 'docker') return withoutContainerWrapper(line, view.folderAt);
  const testsAndPublishes = (reached: JobLine['reached']): boolean =>
    roleOf(reached) === 'tests' && reached.findIndex(publishes) > 0;
  return obstacle === 'publishes' ? unwrapLine(line, view.folderAt, testsAndPublishes)?.lines : undefined;
}

function addFormatCheck({ lines }: JobDraft, demand: Line): void {
  const formatters = lines.splice(lines.length - countFormatters(lines, demand));
  const text = [...formatters, demand].map((line) => line.text).join(' && ');
  lines.push({ ...demand, text, role: 'lint', reached: formatters.flatMap(({ reached }) => reached) });
}

/** Makes `cd web` of an option such as `--prefix web`. */
function inOwnFolder(line: Line): Line {
  const split = splitFolderOption(line.text);
  if (split === undefined) return line;
  return {
    ...line,
    text: split.command,
    folder: pathInRepository(line.folder, split.folder),
    prelude: [...line.prelude, `cd ${quote(split.folder)}`],
  };
}
