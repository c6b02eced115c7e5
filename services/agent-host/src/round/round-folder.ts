import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { parseJson } from '@whoosh/stdx';
import { type Isolation } from '@whoosh/workspace/isolation';
import * as z from 'zod';
import { loginOf } from '../machine/open-isolation.ts';

/** What a restarted host needs to continue the round. */
const Progress = z.object({
  round: z.int(),
  /** The commit that the round began with. */
  start: z.string(),
  /** The newest commit of the round, which may not be pushed yet. */
  head: z.string(),
  /** The files of the checkout that the agent did not change, as a tree. */
  baseline: z.string(),
  pushed: z.object({ known: z.string().optional(), pushing: z.string().optional() }).default({}),
  /** The commits that the base has had. */
  bases: z.array(z.string()).optional(),
  session: z.string().optional(),
});
export type Progress = z.infer<typeof Progress>;

/** The folder of one role of a task attempt: `<work folder>/<task>.<attempt>/<role>`. */
export class RoundFolder {
  readonly path: string;
  /** All that the coding agent may change. With a sandbox, it is a folder of its own. */
  readonly agent: string;
  readonly home: string;
  /** The files of the issue. In the home folder, because the agent may read there. */
  readonly attachments: string;
  /** Every coding agent may write here. Unlike TMPDIR, this folder outlives a restart of the host. */
  readonly screenshots: string;
  readonly checkout: string;
  /** This folder holds the checkout in which a council's tests are tried. */
  readonly checks: string;
  /** This folder holds what the environment keeps during the round. */
  readonly environment: string;
  readonly #progress: string;

  private constructor(folder: string, { isConfined }: Isolation) {
    this.path = folder;
    this.agent = isConfined ? join(folder, 'sandbox') : folder;
    this.home = join(this.agent, 'home');
    this.attachments = join(this.home, 'attachments');
    this.screenshots = join(this.home, 'tmp/screenshots');
    this.checkout = join(this.agent, 'checkout');
    this.checks = join(folder, 'checks');
    this.environment = join(folder, 'environment');
    this.#progress = join(folder, isConfined ? 'sandbox-progress.json' : 'progress.json');
  }

  /** The sandbox of the agent lasts as long as the isolation. */
  static async open(folder: string, isolation: Isolation, profile: AgentProfile): Promise<RoundFolder> {
    const opened = new RoundFolder(folder, isolation);
    await isolation.openSandbox({ writable: [opened.agent], login: loginOf(profile) });
    await mkdir(folder, { recursive: true, mode: 0o700 });
    return opened;
  }

  /** Undefined when this round has not begun, or its file is damaged. Then the round begins again. */
  async readProgress(round: number): Promise<Progress | undefined> {
    const text = await readFile(this.#progress, 'utf8').catch(() => '{}');
    const read = Progress.safeParse(parseJson(text));
    return read.success && read.data.round === round ? read.data : undefined;
  }

  async saveProgress(progress: Progress): Promise<void> {
    await writeFile(`${this.#progress}.new`, JSON.stringify(progress), { mode: 0o600 });
    await rename(`${this.#progress}.new`, this.#progress);
  }

  /** While the checkout is between two states, a restarted host must begin again. */
  async forgetProgress(): Promise<void> {
    await rm(this.#progress, { force: true });
  }
}
