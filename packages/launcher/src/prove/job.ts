/** `whoosh prove` as a step of CI: the base, the variables and the summary of its job. */
import { existsSync, realpathSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { type PrintLine } from '@whoosh/servers/messages';
import { beginningOf } from '@whoosh/stdx';
import { type CheckoutOptions } from '@whoosh/verifier';
import { InvalidInput, type UserCheckout } from '@whoosh/workspace';
import { messageOf } from '../run/print-error.ts';
import { type CiJob, describeMissingBase, findJob, variablesOfJob } from './domain/ci-job.ts';
import { type Options } from './options.ts';

/** Actions reject a summary of more than 1 MiB. */
const SUMMARY_CHARACTERS_MAX = 250_000;

function currentJob(): CiJob | undefined {
  return findJob(
    process.env,
    (folder) => existsSync(folder) && `${process.cwd()}/`.startsWith(`${realpathSync(folder)}/`),
  );
}

/** Earlier steps of a job leave files in the checkout, so `--in-job` takes its commit. */
export async function chooseSubject(
  checkout: UserCheckout,
  { args: [named], base, inJob }: Options,
): Promise<Pick<CheckoutOptions, 'commit' | 'base' | 'title'>> {
  const commit = named ?? (inJob ? 'HEAD' : undefined);
  const job = currentJob();
  if (job?.target === undefined) return { commit, base };
  const isHead = named === undefined || named === 'HEAD';
  const title = isHead ? await readTitle(job) : undefined;
  if (base !== undefined) return { commit, base, title };
  // Woodpecker gives the change a local branch with the name of the target, so only the remote's can be the base.
  const target = await checkout.findCommit(`refs/remotes/origin/${job.target}`);
  const tip = await checkout.findCommit(commit ?? 'HEAD');
  if (tip === undefined) return { commit };
  const isShallow = (await checkout.readState('shallow')).length > 0;
  const fork = target && (await checkout.run(['merge-base', target, tip], { accept: [0, 1] }));
  if (!target || (isShallow && !fork))
    throw new InvalidInput(describeMissingBase(job.target, job.fullClone, isShallow));
  if (fork !== tip) return { commit, base: `origin/${job.target}`, title };
  if (!inJob || !isHead) return { commit };
  throw new InvalidInput(
    `${job.target} has this commit already, so the checkout has no change to prove.\nNext step: If the pull request is still open, check out its head.`,
  );
}

async function readTitle({ eventFile }: CiJob): Promise<string | undefined> {
  if (eventFile === undefined) return undefined;
  const title = await readFile(eventFile, 'utf8')
    .then((text) => (JSON.parse(text) as { pull_request?: { title?: unknown } }).pull_request?.title)
    .catch(() => undefined);
  return typeof title === 'string' ? title : undefined;
}

export async function readJobVariables(
  checkout: UserCheckout,
  { inJob }: Options,
): Promise<CheckoutOptions['jobVariables']> {
  if (!inJob) return undefined;
  const tracked = await checkout.run(['ls-files', '-z']);
  return variablesOfJob(process.env, checkout.folder, tracked.split('\0'));
}

/** A summary that cannot be written does not change the result. */
export async function writeSummary(markdown: string, warn: PrintLine): Promise<void> {
  const file = currentJob()?.summaryFile;
  if (file === undefined) return;
  const shown = beginningOf(markdown, SUMMARY_CHARACTERS_MAX);
  const rest = shown === markdown ? '' : '\n\nThe log of the job has the rest.';
  await appendFile(file, `### whoosh prove\n\n${shown}${rest}\n\n`).catch((cause: unknown) =>
    warn(`Warning: The summary of the job was not written: ${messageOf(cause)}`),
  );
}
