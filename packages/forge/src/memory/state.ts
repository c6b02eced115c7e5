import { type Instant } from '@whoosh/stdx';
import { ForgeError, type ForgeErrorKind } from '../errors.ts';
import { type Protection } from '../gitea/domain/protections.ts';
import type * as model from '../model.ts';

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

export interface StoredIssue {
  issue: Mutable<model.Issue>;
  events: model.TimelineEvent[];
  comments: Mutable<model.Comment>[];
  /** The login of the user who has closed it last. */
  closer: string | null;
  /** The issues that it depends on. Missing while it has never had one. */
  dependencies?: Set<number>;
  /** Only a pull request has it. */
  pull?: {
    base: string;
    baseChangedAt?: number;
    readonly head: string;
    isDraft: boolean;
    merged?: { readonly commit: string; readonly by: model.User };
    reviews: (Mutable<model.Review> & { readonly comments: readonly model.LineComment[] })[];
  };
}

export interface StoredBranch {
  readonly commit: string;
  readonly files: ReadonlyMap<string, string>;
  readonly history: readonly (model.CommitNode & Pick<StoredBranch, 'files'>)[];
}

export interface StoredRepository {
  facts: Omit<model.Repository, 'canPush' | 'canAdminister' | 'isEmpty' | 'owner' | 'name' | 'url'>;
  /** Everybody else can read. */
  readonly roles: Map<string, 'write' | 'admin'>;
  readonly issues: StoredIssue[];
  readonly labels: Map<number, model.Label>;
  readonly milestones: Map<number, model.Milestone>;
  readonly webhooks: Map<number, model.Webhook>;
  readonly branches: Map<string, StoredBranch>;
  /** By commit and name. */
  readonly checks: Map<string, Map<string, string>>;
  readonly protections: (Protection & { readonly requiredChecks: readonly string[] })[];
}

/** One user at one repository. */
export interface Context {
  readonly user: model.User;
  now(): Instant;
  nextId(): number;
  /** Throws unless the user has this role. An archived repository refuses `comment` and `write`. */
  open(need?: 'comment' | 'write' | 'admin'): StoredRepository;
}

export function refuse(kind: ForgeErrorKind, message: string): never {
  throw new ForgeError(kind, message);
}

export function storedIssue({ issues }: StoredRepository, number: number): StoredIssue {
  return issues[number - 1] ?? refuse('not_found', `#${number} does not exist.`);
}

type Synchronous<Methods> = {
  [Name in keyof Methods]: Methods[Name] extends (...given: infer Given) => Promise<infer Result>
    ? (...given: Given) => Result
    : never;
};

/** Lets synchronous functions reject instead of throw, and return copies, as a server does. */
export function remote<Methods>(methods: Synchronous<Methods>): Methods {
  const entries = Object.entries<(...given: unknown[]) => unknown>(methods as never).map(([name, method]) => [
    name,
    (...given: unknown[]) => Promise.try(() => structuredClone(method(...given))),
  ]);
  return Object.fromEntries(entries) as Methods;
}
