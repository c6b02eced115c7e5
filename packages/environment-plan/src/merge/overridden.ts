import { type RulesFile } from '@whoosh/repository-rules';
import { type LeftOut } from '../plan/plan.ts';
import { mapLines } from '../facts/ci/jobs/sort-lines.ts';
import { type Facts } from '../facts/facts.ts';
import { type JobLine } from '../facts/ci/translate/job-facts.ts';

export function hasOwnInstall({ install, setup, secrets }: RulesFile): boolean {
  return install !== undefined || setup !== undefined || secrets.length > 0;
}

/** A key of `.whoosh.yaml` replaces that part of the jobs. An install that gets secrets has no line of a workflow. */
export function withoutOverridden(file: RulesFile, facts: Facts): Facts {
  const leftOut = [...facts.leftOut];
  const hasInstall = hasOwnInstall(file);
  const hasServices = Object.keys(file.services).length > 0;
  const isOwn = (name: string): boolean => Object.hasOwn(file.env, name) || file.secrets.includes(name);
  const withOwnVariables = (line: JobLine): JobLine => ({
    ...line,
    env: Object.fromEntries(Object.entries(line.env).filter(([name]) => !isOwn(name))),
  });
  const keeps = (isOverridden: boolean, { text, file: path }: Pick<LeftOut, 'text' | 'file'>): boolean => {
    if (isOverridden) leftOut.push({ text, file: path, reason: 'overridden' });
    return !isOverridden;
  };
  const jobs = facts.jobs
    .map((job) => mapLines(job, withOwnVariables))
    .map((job) => ({
      ...job,
      servers: job.servers.filter((it) => keeps(hasServices, { ...it, text: `service ${it.name}` })),
      install: job.install.filter((it) => keeps(hasInstall, it)),
      setup: job.setup.filter((it) => keeps(file.setup !== undefined || (hasInstall && !!it.installs), it)),
    }));
  // The variables of the plan also reach the install, where they could send its secrets elsewhere.
  const stacks = facts.stacks.map((it) => (file.secrets.length > 0 ? { ...it, env: {} } : it));
  return { ...facts, jobs, leftOut, stacks: hasServices ? [] : stacks };
}
