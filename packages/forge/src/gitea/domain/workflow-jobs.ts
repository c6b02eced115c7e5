/** The jobs of a workflow of Gitea Actions, with the names under which they report. */
import { parseDocument } from 'yaml';
import * as z from 'zod';
import { type CiJob } from '../../model.ts';
import { workflowEvents } from './workflow-events.ts';

const Text = z.string().optional().catch(undefined);
const Defaults = z
  .object({ run: z.object({ 'working-directory': Text }) })
  .optional()
  .catch(undefined);
const MAY_FAIL = { 'continue-on-error': z.unknown().optional() };
const Step = z.object({ name: Text, run: Text, uses: Text, 'working-directory': Text, ...MAY_FAIL });
const Job = z.object({ name: Text, uses: Text, defaults: Defaults, steps: z.array(Step).catch([]) });
const Workflow = z.object({
  name: Text,
  defaults: Defaults,
  jobs: z.record(z.string(), Job.catch({ steps: [] })),
});

/** Gitea ignores a file that it cannot read. */
export function workflowJobs(
  file: string,
  text: string,
  branches: { head: string | null; base: string },
): CiJob[] {
  const workflow = readWorkflow(text);
  const isStarted = workflowEvents(text, branches).length > 0;
  return Object.entries(workflow?.jobs ?? {}).map(([id, job]) => {
    const folder = (job.defaults ?? workflow?.defaults)?.run['working-directory'] ?? '';
    const steps = job.steps
      .filter((step) => !step['continue-on-error'])
      .map(({ name = '', run = '', uses = '', 'working-directory': own }) => ({
        name,
        run,
        uses,
        folder: own ?? folder,
      }));
    return {
      id,
      workflow: workflow?.name ?? file,
      title: job.name ?? id,
      isStarted,
      steps: job.uses === undefined ? steps : [{ name: '', run: '', uses: job.uses, folder }],
    };
  });
}

function readWorkflow(text: string): z.infer<typeof Workflow> | undefined {
  try {
    return Workflow.parse(parseDocument(text, { merge: true }).toJS());
  } catch {
    return undefined;
  }
}
