import { type RulesFile } from '@whoosh/repository-rules';
import { type Facts } from '../facts/facts.ts';
import { PROJECTS_MAX } from '../facts/manifests/find-projects.ts';
import { asWritten } from '../shell/render.ts';
import { mergeChecks } from './checks.ts';
import { chooseProjects } from './choose-projects.ts';
import { describeProjects } from './describe-projects.ts';
import { type Draft } from './draft.ts';
import { planLinters } from './linters.ts';
import { mergeServers } from './servers.ts';
import { keyOfJobs, keyOfProjects, mergeLines } from './steps.ts';
import { mergeTools } from './tools.ts';
import { mergeVariables } from './variables.ts';

/** A job decides how the projects that it uses are installed and tested. The manifests decide all the rest. */
export function mergeFacts(file: RulesFile, facts: Facts): Draft {
  const { jobs } = facts;
  const all = chooseProjects(file, facts).map((project) => ({
    ...project,
    // The detected setup completes the detected install, so it is no use after an install of the repository.
    isInstalled: file.install === undefined && !project.ownSetup?.test(file.setup || ''),
    ...(file.setup === false && { setup: [] }),
  }));
  const projects = all.slice(0, PROJECTS_MAX);
  const shared = projects.filter(({ isOnDemand }) => !isOnDemand);
  const sharedInstalls = shared.filter(({ isInstalled }) => isInstalled);
  const linted = planLinters(file, facts, projects);
  const checked = file.checks === undefined ? linted.projects : [];
  const { tools, notices } = mergeTools(file, facts, projects);
  const { variables, common } = mergeVariables(file, projects, jobs);
  return {
    tools,
    install: mergeLines('install', sharedInstalls, jobs, common),
    installKey: jobs.some(({ install }) => install.length > 0)
      ? keyOfJobs(facts)
      : keyOfProjects(file.install === undefined ? sharedInstalls : shared),
    servers: mergeServers(jobs.flatMap(({ servers }) => servers)),
    variables,
    path: shared.flatMap(({ folder, path = [] }) => path.map((it) => folder.pathOf(it))),
    setup: mergeLines('setup', sharedInstalls, jobs, common),
    ...mergeChecks(facts, checked, all, common),
    leftOut: facts.leftOut.filter(
      ({ role, text }) => role !== 'lint' || !linted.covered.has(asWritten(text)),
    ),
    notes: { projects: describeProjects(file, facts, all, linted), versions: notices },
  };
}
