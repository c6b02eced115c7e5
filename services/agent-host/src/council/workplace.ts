import { join } from 'node:path';
import { RULES_FILE } from '@whoosh/agent-profiles';
import { type Documents, type Problem, readPlan } from '@whoosh/repository-rules/plans';
import { type Check, planRepository } from '@whoosh/environment-plan';
import { readRulesFile, type RulesFile } from '@whoosh/repository-rules';
import { assert } from '@whoosh/stdx';
import { recallPlan } from '@whoosh/verifier';
import {
  createEnvironment,
  endsPreparation,
  rulesWithFile,
  runCommand,
  showCommand,
} from '@whoosh/workspace';
import { type Isolation } from '@whoosh/workspace/isolation';
import { sharedProfileVariables } from '../coding-agent/domain/variables.ts';
import { endAgentPrograms } from '../coding-agent/environment.ts';
import { startAgent } from '../coding-agent/start-agent.ts';
import { type OpenRepository, openRepository } from '../git/open-repository.ts';
import { type HostWork } from '../host-work.ts';
import { openCache } from '../machine/shared-resources.ts';
import { type RoundFolder } from '../round/round-folder.ts';
import { type WorkingTime } from '../round/working-time.ts';
import { type Transcript } from '../transcript/transcript.ts';
import { TurnLimit, Turns } from '../turns/turns.ts';
import { type ArtifactKind } from './domain/documents.ts';
import { doubtAbout, outputOf } from './domain/problems.ts';
import { type CouncilPrompt } from './domain/prompts.ts';
import { writePlan } from './plan-folder.ts';
import { type Input } from './planning-input.ts';
import { openPlanChoices } from '../installs/plan-choices.ts';

/** After this time, the first council works without the files of the repository. */
const CHECKOUT_WITHIN_MS = 300_000;
const TOOLS_WITHIN_MS = 300_000;
/** A test fails at once while the product is missing. */
const TEST_WITHIN_MS = 20_000;
const ALL_TESTS_WITHIN_MS = 120_000;

const GUIDES = ['AGENTS.md', 'CLAUDE.md', 'CONTRIBUTING.md'];

export interface WorkplaceOptions extends Omit<HostWork, 'polls'> {
  readonly repository: string | null;
  readonly folder: RoundFolder;
  readonly isolation: Isolation;
  /** Marks all processes of the member. */
  readonly run: string;
  readonly transcript: Transcript;
  readonly workingTime: WorkingTime;
}

interface Source {
  readonly git: OpenRepository;
  readonly commit: string;
}

/** A new checkout and a new process of the coding agent for one turn. The agent starts only when it is needed. */
export class Workplace implements AsyncDisposable {
  readonly checkout: string;
  readonly isolation: Isolation;
  files: CouncilPrompt['files'] = 'empty';
  /** The `.whoosh.yaml` that stays, whatever the project plan proposes. */
  rulesFile: string | undefined;
  guides: readonly string[] = [];
  checks: readonly Check[] = [];
  readonly #options: WorkplaceOptions;
  readonly #input: Input;
  readonly #resources = new AsyncDisposableStack();
  #source: Source | undefined;
  #turns: Turns | undefined;

  private constructor(options: WorkplaceOptions, input: Input) {
    this.#options = options;
    this.#input = input;
    this.isolation = options.isolation;
    this.checkout = options.folder.checkout;
  }

  static async open(options: WorkplaceOptions, input: Input): Promise<Workplace> {
    await using resources = new AsyncDisposableStack();
    const place = resources.use(new Workplace(options, input));
    try {
      await place.#fetch();
      await place.#checkOut(place.checkout);
    } catch (cause) {
      // A further council would drop the present project plan, and what people have changed in it.
      if (options.signal.aborted || input.plan_number > 1) throw cause;
      options.log.warn({ err: cause }, 'repository not read, the member works without its files');
      place.files = 'unreadable';
      place.#source = undefined;
      await place.#checkOut(place.checkout);
    }
    resources.move();
    return place;
  }

  /** Why the last model call was refused for good. */
  get refusal(): string | undefined {
    return this.#turns?.refusal;
  }

  /** Undefined when the agent cannot continue a session. */
  get sessionId(): string | undefined {
    return this.#turns?.sessionId;
  }

  /** Starts the agent, and returns whether it has loaded this earlier session. */
  async start(session: string | undefined): Promise<boolean> {
    this.#turns = this.#resources.use(await this.#startAgent(session));
    return this.#turns.isResumed;
  }

  /** Returns the agent's last message. After a time limit, the files that exist still count. */
  async prompt(text: string): Promise<string> {
    assert(this.#turns, 'the agent has started');
    try {
      return await this.#turns.take(text);
    } catch (cause) {
      if (!(cause instanceof TurnLimit)) throw cause;
      return cause.message;
    }
  }

  /**
   * Installs the tools, and runs the tests on the files as they will be committed. It skips install, setup and services: they need what the steps
   * will build.
   */
  async tryOut(documents: Documents, kinds: readonly ArtifactKind[]): Promise<Problem[]> {
    const { folder, run, signal, transcript, isolation } = this.#options;
    const { plan } = readPlan(documents);
    const hasTests = kinds.includes('gate_tests') && plan.tests.length > 0;
    const proposes =
      kinds.includes('scaffold_plan') && this.rulesFile === undefined && plan.rulesFile !== null;
    if (!hasTests && !proposes) return [];
    await using _sandbox = await isolation.openSandbox({ writable: [folder.checks] });
    const checkout = join(folder.checks, 'checkout');
    await this.#checkOut(checkout);
    await writePlan(isolation.files, checkout, this.#input.folder, documents);
    await using environment = await this.#toolsOf(this.rulesFile ?? plan.rulesFile ?? '');
    const workspace = await environment?.open({ checkout, home: join(folder.checks, 'home') });
    const failed = workspace?.steps.find(endsPreparation);
    if (failed !== undefined && proposes)
      return [{ kind: 'scaffold_plan', text: `Its tools cannot be installed:\n${outputOf(failed.output)}` }];
    if (workspace === undefined || !hasTests) return [];
    const place = { folder: checkout, isolation, environment: workspace.variables, run, signal };
    const facts = { ...this.#input, isBuilt: this.#input.steps.some(({ status }) => status === 'merged') };
    const limit = AbortSignal.timeout(ALL_TESTS_WITHIN_MS);
    const doubts: Problem[] = [];
    for (const line of new Set(plan.tests.map((test) => test.run))) {
      if (limit.aborted) break;
      const shown = { name: 'acceptance test', run: line };
      const display = { transcript, isolation, label: 'before its step is built' };
      const result = await showCommand(display, shown, () => runCommand(line, place, TEST_WITHIN_MS));
      const text = doubtAbout({ run: line, ...result }, facts);
      if (text !== undefined) doubts.push({ kind: 'gate_tests', text });
    }
    return doubts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
    await endAgentPrograms(this.#options.run);
    // The next turn has another relay.
    await this.isolation.sandboxOf(this.checkout).stop();
  }

  /** The member may read the repository, and the relay accepts no push from it. */
  async #fetch(): Promise<void> {
    const { env, session, repository: name, folder, run, signal, log } = this.#options;
    const { branch, plan_number: planNumber, steps } = this.#input;
    if (name === null) return;
    const endpoint = env.WHOOSH_ENDPOINT ?? '';
    const remote = { endpoint, repository: () => Promise.resolve(name), token: () => session.token };
    const limit = new AbortController();
    using _timer = setTimeout(() => limit.abort(new Error('the fetch took too long')), CHECKOUT_WITHIN_MS);
    const place = {
      folder: folder.path,
      isolation: this.isolation,
      cache: openCache(env, log),
      remote,
      facts: undefined,
      run,
      log,
    };
    const git = await openRepository({ ...place, signal: AbortSignal.any([signal, limit.signal]) });
    const { repository } = this.#resources.use(git);
    const named = branch === '' ? undefined : (await repository.fetch([branch])).get(branch);
    if (named === undefined && planNumber > 1) throw new Error(`The branch ${branch} with the plan is gone.`);
    const commit = named ?? (await repository.fetchDefault());
    if (commit === undefined) return;
    this.#source = { git, commit };
    this.files = 'read';
    // The branch of a project plan in review has the file that this plan proposes.
    const merged = planNumber > 1 && steps.length === 0 ? await repository.fetchDefault() : commit;
    this.rulesFile = merged === undefined ? undefined : await repository.read(merged, RULES_FILE);
    const paths = await repository.paths(commit);
    this.guides = GUIDES.filter((guide) => paths.includes(guide));
    const file = readRulesFile(this.rulesFile);
    if (typeof file !== 'string') this.checks = (await this.#planOf(file)).checks;
  }

  async #checkOut(folder: string): Promise<void> {
    if (this.#source !== undefined) {
      await this.#source.git.source.checkOut(folder, this.#source.commit);
      return;
    }
    await this.isolation.files.remove(folder);
    await this.isolation.files.makeFolder(folder);
  }

  async #planOf(file: RulesFile) {
    if (this.#source === undefined)
      return planRepository(file, { paths: [], texts: new Map() }, { today: '', isIsolated: false });
    const rules = await rulesWithFile(this.#source.git.repository, this.#source.commit, file);
    return await recallPlan(rules, openPlanChoices(this.#options));
  }

  /** Undefined when the rules are invalid. */
  async #toolsOf(rules: string) {
    const { env, folder, log } = this.#options;
    const file = readRulesFile(rules);
    if (typeof file === 'string') return undefined;
    const git = this.#source?.git;
    const plan = await this.#planOf(file);
    return createEnvironment({
      ...this.#options,
      plan: { ...plan, install: undefined, setup: undefined, services: [] },
      repositoryKey: git?.key ?? '',
      defaultBranch: undefined,
      source: git?.source ?? { checkOut: () => Promise.resolve([]), restore: () => Promise.resolve([]) },
      cache: openCache(env, log),
      folder: folder.environment,
      variables: sharedProfileVariables(env.WHOOSH_AGENT_PROFILE),
      gitConfig: git?.gitConfig,
      timeoutMs: TOOLS_WITHIN_MS,
    });
  }

  #startAgent(resume: string | undefined): Promise<Turns> {
    const { env, session, run } = this.#options;
    const { turn_minutes: turnMinutes, task_minutes: taskMinutes } = env.WHOOSH_AGENT_PROFILE.limits;
    return Turns.start(
      {
        ...this.#options,
        reportWait: (wait) => session.rest.reportWait(session.agentId, wait),
        endPrograms: () => endAgentPrograms(run),
        startAgent: (agent) => startAgent(this.#options, agent),
      },
      { turnMinutes, taskMinutes },
      { state: 'executing', resume },
    );
  }
}
