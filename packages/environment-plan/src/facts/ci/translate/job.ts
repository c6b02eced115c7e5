/** Goes through the steps of one job, and collects its tools, its servers and the lines that can run in a checkout. */
import {
  type CommandTranslation,
  findLanguage,
  type Folder,
  LINT_RULES,
  quote,
  RECOGNISED,
  splitFolderOption,
  type ToolNeed,
  toolOfImage,
  type ToolWish,
  translateAction,
} from '@whoosh/ecosystems';
import { PROVIDE_PORT_PROBE, systemPackage, usualProgram } from '@whoosh/ecosystems/servers';
import { VariableName } from '@whoosh/repository-rules';
import { type LeftOut } from '../../../plan/plan.ts';
import { type LeftOutReason } from '../../../plan/left-out.ts';
import { type Container, findContainers } from '../read/containers.ts';
import { findMissing, type Texts } from '../read/expressions.ts';
import { type Job } from '../read/jobs.ts';
import { pathInRepository } from '../../../repository/paths.ts';
import {
  joinStatements,
  reachCommands,
  type ReachedCommand,
  splitStatements,
  type Statement,
} from '../../../shell/statements.ts';
import { type Step } from '../read/steps.ts';
import { WRITES_VARIABLES } from '../read/written-variables.ts';
import { countFormatters, demandsCleanTree } from './format-checks.ts';
import { type Line } from './lines.ts';
import { CONTAINER_COMMAND, deploys, findObstacle, isBuild, type Role, roleOf } from './roles.ts';
import { composeCommand, type Server, serverOf, serverOfAction, serverOfService } from './servers.ts';
import { type HandedOn, StepShell } from './step-shell.ts';
import { findTool, listSystemPackages } from './tools.ts';

const STATEMENTS_MAX = 200;
const NEEDLESS_ACTION = /cache|artifact|cov(?:erage|eralls|\b)|report|harden-runner/i;
/** One entry of a matrix would run only a part of the tests. */
const SHARD = / --shard[= ]\d+\/\d+| --(?:splits|group|shard-id|num-shards)[= ]\d+/g;

/** Only the action that restores a cache asks for its folder. */
const CACHE_FOLDER = /\$\(\w+ (?:store path|cache dir|config get cache\w*)\b.*_ENV\b/;

/** Such a statement can fail a step for a failure that an earlier one has caught. */
const DECIDES = /\bexit\b|\bfalse\b|^(?:! )?(?:wait\b|test |grep |\[|\(\()/;

export interface RepositoryView {
  readonly folderAt: (name: string) => Folder;
  readonly today: string;
}

export interface JobLine extends Line {
  readonly role: Role | 'install';
  readonly reached: readonly ReachedCommand[];
  /** The line makes the guessed install of the project with this extension needless. */
  readonly installs?: string | undefined;
  /** CI goes on after its failure, and fails later. */
  readonly isCheckedLater?: boolean;
  readonly mayFail?: boolean;
}

export interface TranslatedJob {
  readonly job: Job;
  readonly tools: readonly ToolNeed[];
  readonly servers: readonly Server[];
  readonly lines: readonly JobLine[];
  /** The variables that the translated commands need. */
  readonly env: Texts;
  readonly leftOut: readonly LeftOut[];
  /** What its tests may lack, such as a container that is no known server. */
  readonly gap: LeftOutReason | undefined;
}

/** A pipeline usually tests and publishes in one job. Its steps share only the files, so the others can run without one that publishes. */
export function translateJob(job: Job, view: RepositoryView): TranslatedJob | 'publishes' {
  const publishes = (titles: string, steps: readonly Step[]): boolean =>
    deploys(
      { ...job, titles, steps },
      steps.flatMap(({ run, folder, inputs }) =>
        (splitStatements(run || (inputs['command'] ?? inputs['run'] ?? '')) ?? [])
          .slice(0, STATEMENTS_MAX)
          .flatMap((it) => reachCommands(it, pathInRepository('', folder), view.folderAt)),
      ),
    );
  if (
    publishes(
      job.titles,
      job.steps.filter(({ image }) => image === undefined),
    )
  )
    return 'publishes';
  const steps = job.steps.map((step): Step =>
    step.image !== undefined && publishes(step.name, [step]) ? { ...step, skip: 'publishes' } : step,
  );
  return new JobTranslation({ ...job, steps }, view);
}

class JobTranslation implements TranslatedJob {
  readonly job: Job;
  readonly tools: ToolNeed[] = [];
  readonly servers: Server[] = [];
  readonly lines: JobLine[] = [];
  readonly env: Record<string, string> = {};
  readonly leftOut: LeftOut[] = [];
  gap: LeftOutReason | undefined;
  readonly #view: RepositoryView;
  readonly #handedOn: HandedOn = { env: {}, prelude: [] };

  constructor(job: Job, view: RepositoryView) {
    this.job = job;
    this.#view = view;
    const images = [job, ...job.steps.filter(({ skip }) => !skip)].flatMap(({ image }) => image || []);
    for (const image of new Set(images)) {
      const tool = toolOfImage(image);
      if (tool === undefined) this.#leave(`container ${image}`, job, 'machine');
      else this.#addTools([tool], job.file);
    }
    this.#addContainers(job.services);
    for (const step of job.steps) {
      if (step.skip !== undefined) this.#leave(step.name || step.uses || step.run, step, step.skip);
      else if (step.uses === '') this.#addScript(step);
      else this.#addAction(step);
    }
  }

  #leave(text: string, { file }: { readonly file: string }, reason: LeftOutReason): void {
    this.leftOut.push({ text, file, reason });
    if (reason === 'browser' && !this.lines.some(({ role }) => role === 'tests')) this.gap ??= reason;
  }

  #addTools(wishes: readonly ToolWish[], file: string): void {
    this.tools.push(...wishes.flatMap((wish) => findTool(wish, file, this.#view.today) ?? []));
  }

  #addContainers(containers: readonly Container[]): void {
    const { env, steps, image } = this.job;
    const variables = [env, ...steps.map((step) => step.env)].flatMap((it) =>
      Object.entries(it).map((pair) => pair.join('=')),
    );
    const text = [...variables, ...steps.map(({ run }) => run)].join('\n');
    for (const container of containers) {
      const server = serverOf(container, text, image !== '');
      if (server === undefined) {
        this.#leave(`service ${container.name}`, container, 'container');
        this.gap ??= 'docker';
        continue;
      }
      this.servers.push(server);
      for (const path of container.initFiles ?? [])
        this.#leave(`the start script ${path}`, container, 'container');
    }
  }

  #addAction(step: Step): void {
    const { uses, inputs } = step;
    if (uses.includes('/checkout@') && inputs['repository'] === undefined) return;
    const compose = composeCommand(uses, inputs);
    const known =
      compose === undefined ? translateAction(uses, inputs, this.#view.folderAt('')) : { run: compose };
    const server = known ? undefined : serverOfAction(step);
    if (server !== undefined) this.servers.push(server);
    else if (known === undefined) {
      const reason = /cypress|playwright|browser-actions/.test(uses)
        ? 'browser'
        : NEEDLESS_ACTION.test(uses)
          ? 'not_needed'
          : 'action';
      this.#leave(uses.replace(/@.*/, ''), step, reason);
    } else {
      this.#addTools(known.tools ?? [], step.file);
      if (known.run)
        this.#addScript({ ...step, run: known.run, shell: '', folder: inputs['working-directory'] ?? '' });
    }
  }

  #addScript(step: Step): void {
    const statements = /^(?:$|(?:\S*\/)?(?:ba)?sh\b)/.test(step.shell)
      ? splitStatements(step.run)
      : undefined;
    if (statements === undefined || statements.length > STATEMENTS_MAX) {
      this.#leave(step.name || step.run, step, statements ? 'limit' : 'unreadable');
      return;
    }
    const all = Object.entries({ ...this.job.env, ...this.#handedOn.env, ...step.env });
    const lacking = new Map(
      all.flatMap(([name, value]) => {
        const reason = findMissing(value) ?? (VariableName.safeParse(name).success ? undefined : 'machine');
        return reason === undefined ? [] : [[name, reason] as const];
      }),
    );
    for (const [name, reason] of lacking) this.#leave(`variable ${name}`, step, reason);
    const shell = new StepShell(
      step,
      Object.fromEntries(all.filter(([name]) => !lacking.has(name))),
      this.#handedOn,
      this.job.image !== '',
    );
    const findLack = ({ text }: Statement): LeftOutReason | undefined => {
      const used = [...text.matchAll(/\$\{?(\w+)\b(?!:?-)/g)].map(([, name = '']) => lacking.get(name));
      const missing = findMissing(text + step.folder) ?? used.find((it) => it && it !== 'machine');
      return missing ?? (CACHE_FOLDER.test(text) ? 'not_needed' : undefined);
    };
    for (let next = statements.shift(); next !== undefined; next = statements.shift()) {
      const lack = findLack(next);
      if (lack !== undefined) this.#leave(next.text, step, lack);
      else if (!shell.absorb(next) && !this.#addToMachine(next, step)) {
        if (WRITES_VARIABLES.test(next.text))
          this.#leave(`the variables of ${next.text}`, step, 'unreadable');
        const { folder } = shell.line(next);
        const role = roleOf(this.#reach(next.text, folder).reached);
        const isOpen = role === 'tests' && shell.canHideFailure(next);
        const end = isOpen ? statements.findLastIndex(({ text }) => DECIDES.test(text)) + 1 : 0;
        const rest = statements.splice(0, end).filter((it) => {
          // A statement can write a summary for CI, and then exit.
          const reason = findLack(it) ?? this.#reach(it.text.replaceAll('GITHUB_', ''), folder).obstacle;
          if (reason !== undefined) this.#leave(it.text, step, reason);
          return reason === undefined;
        });
        const statement = joinStatements(next, rest);
        const isIgnored =
          role === 'setup' && !shell.hasErrexit && statements.length > 0 && !step.run.includes('$?');
        this.#addStatement(statement, shell.line(statement), { ...step, mayFail: step.mayFail || isIgnored });
        for (const each of rest) shell.absorb(each);
      }
    }
  }

  #reach(text: string, folder: string | undefined) {
    const statements = splitStatements(text) ?? [];
    const reached = statements.flatMap((it) => reachCommands(it, folder, this.#view.folderAt));
    const own = reached.filter(({ words }) => statements.some(({ commands }) => commands.includes(words)));
    const archives = text.match(/[\w.-]+\.(?:tar\.\w+|tgz|zip)\b/g) ?? [];
    const lacksArchive = this.leftOut.some(
      (it) => it.reason === 'download' && archives.some((name) => it.text.includes(name)),
    );
    return {
      reached,
      obstacle: lacksArchive && roleOf(reached) === 'setup' ? 'download' : findObstacle(text, own, reached),
    };
  }

  #addSystemPackages(names: readonly string[], file: string): void {
    for (const name of names) {
      const needs = systemPackage(name);
      if (needs === undefined) this.#leave(`package ${name}`, { file }, 'package');
      else this.tools.push(...needs.map((need) => ({ ...need, file })));
    }
  }

  /** Returns true for a statement that installs packages of the system, or starts one of its servers. */
  #addToMachine({ commands }: Statement, { file }: Step): boolean {
    const names = commands.flatMap(listSystemPackages);
    this.#addSystemPackages(names, file);
    const servers = commands.flatMap((words) => serverOfService(words.join(' '), file) ?? []);
    this.servers.push(...servers);
    return names.length + servers.length > 0;
  }

  #addStatement({ form }: Statement, written: Line, step: Step): void {
    const line = form === 'command' ? inOwnFolder(written) : written;
    const folder = line.folder === undefined ? undefined : this.#view.folderAt(line.folder);
    // The usual form `if [ -f FILE ]; then INSTALL; fi` is decided now, so that the install can be cached.
    const [, guard = '', guarded = ''] = /^if \[ -f ([\w./-]+) \]; then ([^;&|]+); fi$/.exec(line.text) ?? [];
    const isKnown = folder?.has(guard) === true;
    const text = (isKnown ? guarded : line.text)
      .replaceAll(SHARD, '')
      .replace(/^sudo (?:-i )?-i?u postgres /, 'PGUSER=postgres ')
      .replace(/^sudo (?=mysql)/, '');
    const translation = (form === 'command' || isKnown) && folder ? this.#translate(text, folder) : undefined;
    const {
      tools = [],
      env,
      install = [],
      run = [],
      installsProject,
    }: CommandTranslation = translation ?? { run: [text] };
    if (tools.length + install.length + run.length === 0) this.#leave(text, step, 'not_needed');
    if (translation?.isSecondBuild) this.gap ??= 'second_build';
    this.#addTools(tools, step.file);
    for (const { name, file = step.file } of translation?.systemPackages ?? [])
      this.#addSystemPackages([name], file);
    Object.assign(this.env, env);
    const installs = installsProject ? findLanguage(text)?.extension : undefined;
    for (const each of install) this.#addLine({ ...line, text: each, installs }, step, 'install');
    for (const each of run)
      this.#addLine({ ...line, text: each, installs }, step, install.length > 0 ? 'setup' : undefined);
  }

  #translate(command: string, folder: Folder): CommandTranslation | undefined {
    const language = findLanguage(command);
    return language?.translate?.(command, {
      folder,
      findProject: () =>
        RECOGNISED.values()
          .filter((it) => (it.basedOn ?? it).workflow === language)
          .map((it) => it.recogniser.recognise(folder, LINT_RULES))
          .find(Boolean),
      installed: this.lines.filter(({ role }) => role === 'install').map((it) => it.text),
    });
  }

  #addLine(
    line: Omit<JobLine, 'role' | 'reached'>,
    step: Step,
    knownRole: JobLine['role'] | undefined,
  ): void {
    const { reached, obstacle: found } = this.#reach(line.text, line.folder);
    const role = knownRole ?? roleOf(reached);
    const obstacle = knownRole ? undefined : found;
    const { isCheckedLater = false } = step;
    const mayFail =
      step.mayFail && !(isCheckedLater && (role === 'tests' || role === 'lint' || isBuild(reached)));
    // WHOOSH waits for its servers itself, but not for a process in the background.
    const waitsInVain = /^sleep \S+$/.test(line.text) && !this.lines.some(({ text }) => text.endsWith('& }'));
    if (obstacle === 'docker' && role !== 'tests') this.#addContainerCommand(line, reached);
    else if (obstacle !== undefined || waitsInVain) this.#leave(line.text, step, obstacle ?? 'not_needed');
    else if (mayFail && (role === 'tests' || role === 'lint')) this.#leave(line.text, step, 'optional');
    else if (role === 'setup' && !step.mayFail && demandsCleanTree(line)) this.#addFormatCheck(line);
    else {
      this.#provide(reached, line);
      this.lines.push({
        ...line,
        role,
        reached,
        isCheckedLater,
        mayFail,
        text: mayFail ? `{ ${line.text} || true; }` : line.text,
      });
    }
  }

  /** Without a formatter, the demand is needless: the verifier itself notices the tracked files that a setup rewrites. */
  #addFormatCheck(demand: Line): void {
    const formatters = this.lines.splice(this.lines.length - countFormatters(this.lines, demand));
    if (formatters.length === 0) return this.#leave(demand.text, demand, 'not_needed');
    const text = [...formatters, demand].map((line) => line.text).join(' && ');
    this.lines.push({ ...demand, text, role: 'lint', reached: formatters.flatMap(({ reached }) => reached) });
  }

  /** Adds the programs that a line expects on the machine. */
  #provide(reached: readonly ReachedCommand[], line: Line): void {
    const { file } = line;
    const programs = [...new Set(reached.map(({ words: [program = ''] }) => program))];
    this.#addTools(
      programs.map((program) => ({ program })),
      file,
    );
    this.tools.push(
      ...programs.flatMap((name) => usualProgram(name) ?? []).map((need) => ({ ...need, file })),
    );
    const probesPort = reached.some(({ bare }) => /\bnc (?:.* )?-[a-z]*z/.test(bare));
    if (probesPort && !this.lines.some(({ text }) => text === PROVIDE_PORT_PROBE))
      this.lines.push({ ...line, text: PROVIDE_PORT_PROBE, role: 'setup', reached: [] });
  }

  /** Servers take the place of the containers that a command starts. */
  #addContainerCommand(line: Line, reached: readonly ReachedCommand[]): void {
    const commands = reached.filter(({ bare }) => CONTAINER_COMMAND.test(bare));
    const unread: LeftOut[] = [];
    const scope = { ...line, root: this.#view.folderAt(''), leave: (part: LeftOut) => unread.push(part) };
    const containers = commands.flatMap(({ words, folder }) =>
      findContainers(words.slice(words.findIndex((it) => /^(?:docker|podman)/.test(it))), {
        ...scope,
        folder,
      }),
    );
    this.#addContainers(containers);
    this.leftOut.push(...unread);
    const runsTests = commands.some(({ bare }) =>
      / (?:run|exec) (?!.*(?:isready|ping|psql|mysql)).*(?:test|spec|unit)|--(?:exit-code-from|abort-on|target[= ]test)/.test(
        bare,
      ),
    );
    if (containers.length + unread.length === 0 || runsTests)
      this.#leave(line.text, line, runsTests ? 'docker' : 'container');
    else if (reached.some((it) => !it.isFollowed && !commands.includes(it)))
      this.#leave(`the rest of ${line.text}`, line, 'container');
  }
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
