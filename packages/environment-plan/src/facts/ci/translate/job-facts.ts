/** What one job of a CI says about the repository. */
import { type Folder, type ToolNeed } from '@whoosh/ecosystems';
import { type LeftOut, type LeftOutReason, type Line } from '../../../plan/plan.ts';
import { type ReachedCommand } from '../../../shell/reach.ts';
import { type Job } from '../read/jobs.ts';
import { type Role } from './roles.ts';
import { type Server } from './servers.ts';

export interface RepositoryView {
  readonly folderAt: (name: string) => Folder;
  readonly today: string;
}

export interface JobLine extends Line {
  readonly role: Role | 'install';
  readonly reached: readonly ReachedCommand[];
  /** A detected check has this, when it runs in place of the tests of a job. */
  readonly detected?: { readonly name: string; readonly reports: readonly string[] };
  /** The name of its step. */
  readonly title?: string;
  /** The line makes the guessed install of the project with this extension needless. */
  readonly installs?: string | undefined;
  /** CI goes on after its failure, and fails later. */
  readonly isCheckedLater?: boolean;
  /** It may need a secret, or something that a left-out line has started. */
  readonly mayLackSomething?: boolean;
  /** It prepares the servers of its own job, so the same line of another job does not replace it. */
  readonly isForOwnServers?: boolean;
}

/** A job while its steps are translated. */
export interface JobDraft {
  readonly job: Job;
  readonly view: RepositoryView;
  readonly tools: ToolNeed[];
  readonly servers: Server[];
  readonly lines: JobLine[];
  /** The variables that the translated commands need. */
  readonly env: Record<string, string>;
  readonly leftOut: LeftOut[];
  /** What its tests may lack, such as a container that is no known server. */
  gap?: LeftOutReason;
}

export type TranslatedJob = { readonly [Key in keyof JobDraft]: Readonly<JobDraft[Key]> };

export type Checked = Pick<LeftOut, 'role' | 'signature'>;

export function hasTestLine({ lines }: TranslatedJob): boolean {
  return lines.some(({ role }) => role === 'tests');
}

export function leave(
  draft: JobDraft,
  { text, file }: Pick<LeftOut, 'text' | 'file'>,
  reason: LeftOutReason,
  { role, signature }: Checked = {},
): void {
  draft.leftOut.push({ text, file, reason, ...(role && { role }), ...(role && signature && { signature }) });
  if (reason === 'browser' && !hasTestLine(draft)) draft.gap ??= reason;
}
