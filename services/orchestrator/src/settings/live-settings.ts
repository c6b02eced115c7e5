/** The budgets and profiles as they are now. Each replica reads a change within two seconds. */
import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type ProfileSettings, type ProfilesRead } from '@whoosh/agent-profiles/read';
import { CallError, settings } from '@whoosh/contracts';
import { type Connection, type HasWork } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { type BudgetLimits } from '../usage/domain/budgets.ts';
import { budget } from '../usage/settings.ts';
import {
  agentOf,
  budgetText,
  type Changed,
  changedValues,
  isFixed,
  limitsOf,
  replacedBy,
  scopeOf,
  type Start,
} from './domain/values.ts';

export interface SettingsOptions extends Start {
  /** Those of the start. */
  readonly profiles: readonly AgentProfile[];
  readonly readProfiles: (agent: ProfileSettings) => ProfilesRead;
  /** Why this machine cannot start it. */
  readonly programProblem: (profile: AgentProfile) => string | undefined;
}

export class LiveSettings {
  readonly #db: Connection;
  readonly #options: SettingsOptions;
  #changed: Changed = {};
  #changes: settings.SettingChange[] = [];
  #limits: BudgetLimits;
  #profiles: readonly AgentProfile[];

  constructor(db: Connection, options: SettingsOptions) {
    this.#db = db;
    this.#options = options;
    this.#limits = options.limits;
    this.#profiles = options.profiles;
  }

  readonly limits = (): BudgetLimits => this.#limits;
  /** Another array after each change of the agent. Councils use the first. */
  readonly profiles = (): readonly AgentProfile[] => this.#profiles;
  /** Undefined when the operator has only a file of profiles, and names none of them. */
  readonly defaultAgentId = (): string | undefined => {
    const [[first], chosen] = [this.#profiles, agentOf(this.#options, this.#changed)];
    return first && (chosen.WHOOSH_AGENT || chosen.WHOOSH_AGENT_COMMAND) ? profileAgentId(first) : undefined;
  };
  readonly hasNews: HasWork = () =>
    sql`(select count(*) from orchestrator_setting_changes) <> ${this.#changes.length}`;

  async reload(): Promise<void> {
    const rows = await this.#db
      .selectFrom('orchestrator_setting_changes')
      .selectAll()
      .orderBy('id', 'desc')
      .execute();
    if (rows.length <= this.#changes.length) return;
    const [before, changed] = [this.#changed, changedValues(rows, this.#options)];
    this.#changes = rows.map(({ name, value, changed_by: by, changed_at: at }) => ({
      name,
      value,
      is_reset: value === null,
      by,
      at: at.toISOString(),
    }));
    this.#changed = changed;
    this.#limits = limitsOf(this.#options, changed);
    if (
      changed.WHOOSH_AGENT === before.WHOOSH_AGENT &&
      changed.WHOOSH_AGENT_MODEL === before.WHOOSH_AGENT_MODEL
    )
      return;
    const { profiles, problems } = this.#options.readProfiles(agentOf(this.#options, changed));
    // The file of profiles can have lost the chosen one since.
    this.#profiles = problems.length === 0 ? profiles : this.#options.profiles;
  }

  list(): settings.Settings {
    return {
      items: settings.PLAIN_NAMES.map((name) => this.view(name)),
      changes: this.#changes.slice(0, settings.CHANGES_LISTED_MAX),
    };
  }

  view(name: settings.PlainName): settings.SettingView {
    const [scope, [first]] = [scopeOf(name), this.#profiles];
    const value = scope
      ? budgetText(this.#limits[scope])
      : ((name === 'WHOOSH_AGENT' ? this.defaultAgentId() && first?.id : first?.model) ?? null);
    const isOfEnvironment = isFixed(name, this.#options);
    const source = name in this.#changed ? 'changed' : value === null ? 'none' : 'start';
    return {
      name,
      value,
      is_secret: false,
      source: isOfEnvironment ? 'environment' : source,
      change_problem: isOfEnvironment ? settings.fixedProblem(name) : null,
    };
  }

  /** Returns whether work that was refused may be able to go on. */
  async set(
    name: settings.PlainName,
    value: string | null,
    { id, by, at }: { id: string; by: string; at: Instant },
  ): Promise<boolean> {
    await this.reload();
    if (isFixed(name, this.#options)) throw new CallError('failed_precondition', settings.fixedProblem(name));
    const scope = scopeOf(name);
    const problem =
      value === null ? undefined : scope ? budgetProblem(name, value) : this.#agentProblem(name, value);
    if (problem !== undefined) throw new CallError('invalid_argument', problem);
    const before = this.#limits;
    const replaces = replacedBy(name, this.#options, this.#changed);
    await this.#db
      .insertInto('orchestrator_setting_changes')
      .values({ id, name, value, replaces, changed_by: by, changed_at: new Date(at) })
      .execute();
    await this.reload();
    return scope === undefined || (this.#limits[scope] ?? Infinity) > (before[scope] ?? Infinity);
  }

  #agentProblem(name: settings.PlainName, value: string): string | undefined {
    const wanted = name === 'WHOOSH_AGENT' ? { WHOOSH_AGENT: value } : { ...this.#changed, [name]: value };
    const {
      profiles: [first],
      problems,
    } = this.#options.readProfiles(agentOf(this.#options, wanted));
    if (problems.length > 0 || first === undefined) return problems[0] ?? 'Choose an agent first.';
    if (name === 'WHOOSH_AGENT') return this.#options.programProblem(first);
    return first.model === value
      ? undefined
      : `The profile ${first.id} has its model in WHOOSH_AGENTS_FILE. Change it there.`;
  }
}

function budgetProblem(name: string, value: string): string | undefined {
  const [issue] = budget('off').safeParse(value).error?.issues ?? [];
  return issue && `${name} ${issue.message}.`;
}
