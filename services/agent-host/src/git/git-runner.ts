import { setTimeout as wait } from 'node:timers/promises';
import { AwakeTime } from '@whoosh/lifecycle';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { isWorthRepeating } from './domain/transfer-problem.ts';
import { git, GitError, type GitOptions, type GitResult } from './git.ts';

const RETRY: Backoff = { baseMs: 500, maxMs: 30_000 };

export interface RunnerOptions {
  /** The file with the global settings of git. */
  readonly config: string;
  /** Marks all processes of the round. */
  readonly run: string;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** Runs the git commands of one round. In a partial clone, any of them can need the gateway. So all are repeated while it is unavailable. */
export class GitRunner {
  readonly #options: RunnerOptions;
  /** How long all commands together have waited for the gateway or Gitea. */
  #waitedMs = 0;

  constructor(options: RunnerOptions) {
    this.#options = options;
  }

  get signal(): AbortSignal {
    return this.#options.signal;
  }

  run(
    args: readonly string[],
    options: GitOptions,
    settings?: Readonly<Record<string, string>>,
  ): Promise<GitResult> {
    return this.repeat(() => this.once(args, options, settings));
  }

  once(
    args: readonly string[],
    options: GitOptions,
    settings?: Readonly<Record<string, string>>,
  ): Promise<GitResult> {
    const { config, run, signal } = this.#options;
    const env = { GIT_CONFIG_GLOBAL: config, WHOOSH_RUN: run, ...options.env };
    return git(args, { signal, ...options, env }, settings);
  }

  async repeat<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const { signal, log } = this.#options;
    for (let number = 1; ; number += 1) {
      using awake = new AwakeTime();
      try {
        return await attempt();
      } catch (cause) {
        if (!(cause instanceof GitError) || !isWorthRepeating(cause.stderr, this.#waitedMs)) throw cause;
        log.info({ err: cause, attempt: number }, 'git transfer failed, trying again');
        await wait(backoffMs(RETRY, number, Math.random()), undefined, { signal });
        this.#waitedMs += awake.ms;
      }
    }
  }
}
