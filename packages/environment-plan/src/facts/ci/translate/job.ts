/** Goes through the steps of one job, and collects its tools, its servers and the lines that can run in a checkout. */
import { translateAction } from '@whoosh/ecosystems';
import { type LeftOutReason } from '../../../plan/plan.ts';
import { pathInRepository } from '../../../repository/paths.ts';
import { type Job } from '../read/jobs.ts';
import { type Step } from '../read/steps.ts';
import { roleOfTitle } from '../read/titles.ts';
import { roleOfAction } from './checked.ts';
import { hasTestLine, type JobDraft, leave, type RepositoryView, type TranslatedJob } from './job-facts.ts';
import { addContainers, addImages, addTools } from './machine.ts';
import { isDeployStep } from './publishing.ts';
import { addScript, leaveScript } from './script.ts';
import { composeCommand, serverOfAction } from './servers.ts';
import { type HandedOn } from './step-shell.ts';

const NEEDLESS_ACTION =
  /cache|artifact|cov(?:erage|\b)|overalls|paths-filter|changed-files|report|notif|slack|comment|harden-runner/i;
/** CI checks nothing with a part that is left out for such a reason. */
export const CHECKS_NOTHING: readonly LeftOutReason[] = [
  'condition',
  'optional',
  'not_needed',
  'publishes',
  'package',
];
/** Such a script starts no container, so it runs no tests whatever its step is called. */
const ONLY_LOOKS =
  /^(?:\s*docker (?:image |compose )?(?:ls|images|inspect|history|config|ps)\b[^\n;&|]*(?:\n|$))+\s*$/;
/** Finds the name of the repository, and the target folder if there is one. */
const CLONE =
  /\bgit clone (?:[^\s;&|]+ )*?(?:https:\/\/|ssh:\/\/|git@)\S*[/:]([\w.-]+?)(?:\.git)?(?: (\w[\w./-]*|\.[\w./-]*))?(?![^\s;])/g;
const UNKNOWN: readonly LeftOutReason[] = ['unreadable', 'limit', 'expression', 'action'];

export function translateJob(job: Job, view: RepositoryView): TranslatedJob {
  const draft: JobDraft = { job, view, tools: [], servers: [], lines: [], env: {}, leftOut: [] };
  const handedOn: HandedOn = { env: {}, prelude: [] };
  addImages(draft);
  addContainers(draft, job.services);
  for (const step of job.steps) {
    const [lines, parts] = [draft.lines.length, draft.leftOut.length];
    if (step.skip !== undefined) leaveStep(draft, step, step.skip);
    else if (step.uses === '') addScript(draft, step, handedOn);
    else if (isDeployStep(step)) leaveStep(draft, step, 'publishes');
    else addAction(draft, step, handedOn);
    settleRoles(draft, step, parts, draft.lines.length === lines);
  }
  return draft;
}

function isOtherCheckout({ uses, inputs }: Step): boolean {
  return uses.includes('/checkout@') && /^[\w.-]+\/[\w.-]+$/.test(inputs['repository'] ?? '');
}

/** The folders into which a job fetches other repositories. WHOOSH does not have their files. */
export function foreignFolders({ steps }: Job): string[] {
  const checkouts = steps
    .filter(isOtherCheckout)
    .map(({ inputs }) => pathInRepository('', inputs['path'] ?? ''));
  const clones = steps.flatMap(({ run, folder }) =>
    Array.from(run.matchAll(CLONE), ([, name = '', target = name]) =>
      pathInRepository(pathInRepository('', folder), target),
    ),
  );
  return [...checkouts, ...clones].flatMap((path) => path || []);
}

function leaveStep(draft: JobDraft, step: Step, reason: LeftOutReason): void {
  const { name, uses, run, image = '', file } = step;
  const named = { text: name || uses || run, file };
  if (CHECKS_NOTHING.includes(reason) || isDeployStep(step)) leave(draft, named, reason);
  else if (run === '') leave(draft, named, reason, { role: roleOfAction(uses || image) });
  else leaveScript(draft, step, reason);
}

/**
 * A step that may fail checks nothing. Of a step whose commands are all left out and unknown, the name tells what it checks. After the tests
 * it is no preparation, so it counts as a check with any name.
 *
 * @param start the index of the first left-out part of the step
 */
function settleRoles(draft: JobDraft, step: Step, start: number, isWhole: boolean): void {
  const parts = draft.leftOut.splice(start);
  const last = parts.findLast(({ reason }) => !CHECKS_NOTHING.includes(reason));
  const isOptional = step.mayFail && !step.isCheckedLater;
  const isOpen =
    isWhole &&
    !isDeployStep(step) &&
    !draft.job.isSummary &&
    !ONLY_LOOKS.test(step.run) &&
    !parts.some(({ role, reason }) => role || reason === 'publishes');
  for (const part of parts) {
    const isLate = hasTestLine(draft) && UNKNOWN.includes(part.reason);
    const role =
      isOpen && part === last ? (roleOfTitle(step.name) ?? (isLate ? 'lint' : undefined)) : part.role;
    if (isOptional) leave(draft, part, role ? 'optional' : part.reason);
    else leave(draft, part, part.reason, { ...part, role });
  }
}

function addAction(draft: JobDraft, step: Step, handedOn: HandedOn): void {
  const { uses, inputs, file } = step;
  if (uses.includes('/checkout@') && !isOtherCheckout(step)) return;
  const compose = composeCommand(uses, inputs);
  const known =
    compose === undefined ? translateAction(uses, inputs, draft.view.folderAt('')) : { run: compose };
  if (isOtherCheckout(step)) draft.gap ??= 'download';
  const server = known ? undefined : serverOfAction(step);
  if (server !== undefined) draft.servers.push(server);
  else if (known === undefined) {
    const text = uses.replace(/@.*/, '');
    const reason = /cypress|playwright|browser-actions/.test(uses) ? 'browser' : 'action';
    if (reason === 'action' && NEEDLESS_ACTION.test(uses)) leave(draft, { text, file }, 'not_needed');
    else leave(draft, { text, file }, reason, { role: roleOfAction(text) });
  } else {
    addTools(draft, known.tools ?? [], file);
    const folder = inputs['working-directory'] ?? '';
    if (known.run) addScript(draft, { ...step, run: known.run, shell: '', folder }, handedOn);
  }
}
