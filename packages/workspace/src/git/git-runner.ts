import { setTimeout as wait } from 'node:timers/promises';
import { AwakeTime } from '@whoosh/lifecycle';
import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Isolation } from '../isolation/isolation.ts';
import { git, GitError, type GitOptions, type GitResult, type GitSettings } from './git.ts';

const RETRY: Backoff = { baseMs: 500, maxMs: 30_000 };

export interface RunnerOptions {
  /** The file with the global settings of git. */
  readonly config: string;
  /** Marks all processes of one verification. */
  readonly run: string;
  readonly signal: AbortSignal;
  readonly log: Log;
  readonly isolation: Isolation;
  /** Whether an error is a passing outage of the remote. By default, no command is repeated. */
  readonly isWorthRepeating?: (stderr: string, waitedMs: number) => boolean;
}

/** Runs the git commands of one repository. In a partial clone, any of them can need the remote. So all are repeated while it is unavailable. */
export class GitRunner {
  readonly isolation: Isolation;
  readonly signal: AbortSignal;
  readonly #options: RunnerOptions;
  /** How long all commands together have waited for the remote. */
  #waitedMs = 0;

  constructor(options: RunnerOptions) {
    this.#options = options;
    this.isolation = options.isolation;
    this.signal = options.signal;
  }

  run(args: readonly string[], options: GitOptions, settings?: GitSettings): Promise<GitResult> {
    return this.repeat(() => this.once(args, options, settings));
  }

  once(args: readonly string[], options: GitOptions, settings?: GitSettings): Promise<GitResult> {
    const { config, run, signal, isolation } = this.#options;
    const env = { GIT_CONFIG_GLOBAL: config, WHOOSH_RUN: run, ...options.env };
    return git(args, { signal, isolation, ...options, env }, settings);
  }

  async repeat<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const { signal, log, isWorthRepeating } = this.#options;
    for (let number = 1; ; number += 1) {
      using awake = new AwakeTime();
      try {
        return await attempt();
      } catch (cause) {
        if (!(cause instanceof GitError) || !isWorthRepeating?.(cause.stderr, this.#waitedMs)) throw cause;
        log.info({ err: cause, attempt: number }, 'git transfer failed, trying again');
        await wait(backoffMs(RETRY, number, Math.random()), undefined, { signal });
        this.#waitedMs += awake.ms;
      }
    }
  }
}
