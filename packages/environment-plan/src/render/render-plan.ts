/** Joins the derived steps with those of `.whoosh.yaml`, and gives each step its shell line. */
import { type RulesFile } from '@whoosh/repository-rules';
import { pathList, truncate } from '@whoosh/stdx';
import { withoutMarks } from '../facts/ci/read/expressions.ts';
import { type Facts } from '../facts/facts.ts';
import { distinct, type Draft, type DraftCheck } from '../merge/draft.ts';
import { planServices } from './services.ts';
import { planTools } from './tools.ts';
import { stillLeftOut } from '../merge/still-left-out.ts';
import { groupOfJob } from '../merge/steps.ts';
import { type Check, type Command, type EnvironmentPlan, type Install, type StepLine } from '../plan/plan.ts';
import { describeLine, NAME_CHARACTERS_MAX, renderLines } from '../shell/render.ts';
import { listSources, TEXT_CHARACTERS_MAX } from './sources.ts';

export function renderPlan(file: RulesFile, facts: Facts, draft: Draft): Omit<EnvironmentPlan, 'repairs'> {
  const { jobs } = facts;
  const tools = planTools(file.tools, draft.tools);
  const servers = Object.keys(file.services).length > 0 ? [] : draft.servers;
  const services = planServices({
    ...Object.fromEntries(servers.map(({ name, entry }) => [name, entry])),
    ...file.services,
  });
  const variables = draft.variables.filter(({ name }) => !file.secrets.includes(name));
  const ofJobs = jobs.flatMap(({ job }) => {
    const names = draft.checks.flatMap(({ name, lines }) =>
      lines[0]?.group === groupOfJob(job) ? `\`${name}\`` : [],
    );
    return names.length === 0
      ? []
      : `The job ${pathList([job.name])}, from ${pathList([job.file])}: WHOOSH checks with ${names.join(', ')}.`;
  });
  return {
    tools: tools.tools,
    install: renderInstall(file, draft),
    services: services.services,
    setup: renderSetup(file, draft),
    checks: file.checks?.map(declaredCheck) ?? draft.checks.map(derivedCheck),
    ...(draft.projects.length + jobs.length > 0 && { projects: draft.projects }),
    env: { ...Object.fromEntries(variables.map(({ name, value }) => [name, value])), ...file.env },
    path: file.path?.length === 0 ? [] : distinct([...(file.path ?? []), ...draft.path]),
    secrets: file.secrets,
    image: file.image,
    sources: [...tools.sources, ...listSources(file, { ...draft, servers, variables })],
    recognised: [
      ...distinct(ofJobs),
      ...draft.notes.projects,
      ...tools.recognised,
      ...services.recognised,
      ...draft.notes.versions,
    ],
    leftOut: distinct(
      stillLeftOut(draft, facts).map((it) => ({
        ...it,
        text: describeLine({ text: withoutMarks(it.text), folder: '' }, TEXT_CHARACTERS_MAX),
      })),
    ),
    ...(jobs.length > 0 && { workflows: { files: distinct(jobs.map(({ job }) => job.file)) } }),
  };
}

function derivedStep(lines: readonly StepLine[]): Command {
  return { run: renderLines(lines), lines, isGuessed: true };
}

function renderInstall(
  { install, secrets }: RulesFile,
  { install: lines, installKey }: Draft,
): Install | undefined {
  if (install === false) return undefined;
  if (install === undefined)
    return lines.length === 0 ? undefined : { ...derivedStep(lines), key: installKey };
  const { run, key } = typeof install === 'string' ? { run: install, key: undefined } : install;
  // Any file can decide the result of an unknown command. But then each change repeats it, and without the secrets it would fail.
  const detected = secrets.length === 0 || installKey.length === 0 ? '**' : installKey;
  return { run, key: [key ?? detected].flat(), isGuessed: false };
}

function renderSetup({ setup }: RulesFile, { setup: lines }: Draft): Command | undefined {
  if (!setup) return lines.length === 0 ? undefined : derivedStep(lines);
  // A detected command that fails must not stop the repository's own.
  const detected =
    lines.length === 0 ? '' : `(${renderLines(lines)}) || echo 'The detected part of the setup failed.'\n`;
  return { run: detected + setup, isGuessed: false };
}

function derivedCheck({ preparation = [], ...check }: DraftCheck): Check {
  return {
    ...check,
    ...derivedStep(check.lines),
    ...(preparation.length > 0 && { prepare: renderLines(preparation) }),
  };
}

function declaredCheck(written: NonNullable<RulesFile['checks']>[number]): Check {
  const nameOf = (run: string): string => truncate(run.trim().split('\n')[0] ?? '', NAME_CHARACTERS_MAX);
  const check = typeof written === 'string' ? { name: nameOf(written), run: written } : written;
  const { name, run, report = [], coverage, paths, linter } = check;
  return {
    name,
    run,
    reports: [report].flat(),
    ...(coverage && { coverage: [coverage].flat() }),
    isGuessed: false,
    ...(paths && { paths: [paths].flat() }),
    ...(linter && { isLinter: true }),
  };
}
