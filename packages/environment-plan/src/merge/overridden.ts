import { type RulesFile } from '@whoosh/repository-rules';
import { type LeftOut } from '../plan/plan.ts';
import { type ChosenJob } from './jobs/sort-lines.ts';
import { type JobLine } from '../facts/ci/translate/job.ts';

interface Chosen {
  readonly jobs: readonly ChosenJob[];
  readonly leftOut: readonly LeftOut[];
}

/** A key of `.whoosh.yaml` replaces that part of the jobs. An install that gets secrets has no line of a workflow. */
export function withoutOverridden(file: RulesFile, chosen: Chosen): Chosen {
  const leftOut = [...chosen.leftOut];
  const hasInstall = file.install !== undefined || file.setup !== undefined || file.secrets.length > 0;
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
  const jobs = chosen.jobs.map((job) => {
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
      checks: job.checks.map(({ line, before, isExtra }) => ({
        isExtra,
        line: withOwnVariables(line),
        before: before.map(withOwnVariables),
      })),
    };
  });
  return { jobs, leftOut };
}
