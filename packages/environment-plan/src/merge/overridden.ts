import { type RulesFile } from '@whoosh/repository-rules';
import { type LeftOut } from '../plan/plan.ts';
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
  const withOwnVariables = (line: JobLine): JobLine => ({
    ...line,
    env: Object.fromEntries(
      Object.entries(line.env).filter(
        ([name]) => !Object.hasOwn(file.env, name) && !file.secrets.includes(name),
      ),
    ),
  });
  const keep = (lines: readonly JobLine[], isOverridden: (line: JobLine) => boolean): JobLine[] => {
    leftOut.push(
      ...lines
        .filter(isOverridden)
        .map(({ text, file: path }): LeftOut => ({ text, file: path, reason: 'overridden' })),
    );
    return lines.filter((line) => !isOverridden(line)).map(withOwnVariables);
  };
  const jobs = facts.jobs.map((job) => {
    if (hasServices)
      leftOut.push(
        ...job.servers.map(({ name, file: path }): LeftOut => ({
          text: `service ${name}`,
          file: path,
          reason: 'overridden',
        })),
      );
    return {
      ...job,
      servers: hasServices ? [] : job.servers,
      install: keep(job.install, () => hasInstall),
      setup: keep(
        job.setup,
        ({ installs }) => file.setup !== undefined || (hasInstall && installs !== undefined),
      ),
      checks: job.checks.map(({ line, before, ...check }) => ({
        ...check,
        line: withOwnVariables(line),
        before: before.map(withOwnVariables),
      })),
    };
  });
  // The variables of the plan also reach the install, where they could send its secrets elsewhere.
  const stacks = facts.stacks.map((it) => (file.secrets.length > 0 ? { ...it, env: {} } : it));
  return { ...facts, jobs, leftOut, stacks: hasServices ? [] : stacks };
}
