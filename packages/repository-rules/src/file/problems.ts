import { CONDA_NAMES, packageName } from '@whoosh/ecosystems';
import { chooseServer } from '@whoosh/ecosystems/servers';
import { nearestName } from '@whoosh/stdx';
import { type Problem } from '@whoosh/yaml-files';
import { commandServices, type RulesFile } from './rules-file.ts';

/** Finds the mistakes that a schema cannot express. */
export function findProblems(file: RulesFile): Problem[] {
  const problems = findUnusedSettings(file);
  const services = Object.keys(file.services);
  for (const [name, value] of Object.entries(file.env)) {
    // `${server.port}` is a placeholder of another program.
    for (const [placeholder, service = ''] of value.matchAll(/(?<![${])\{([\w-]+)\.(?:port|data)\}/g)) {
      if (services.includes(service)) continue;
      const nearest = nearestName(service, services);
      const hint = nearest === undefined ? '' : ` (did you mean \`${nearest}\`?)`;
      problems.push({ path: ['env', name], message: `\`${placeholder}\` names no service${hint}` });
    }
  }
  for (const [name, { run, ready }] of commandServices(file.services)) {
    const knowsPort =
      run.includes('{port}') || [run, ...Object.values(file.env)].some((it) => it.includes(`{${name}.port}`));
    if (ready === 'port' && !knowsPort) {
      const message = 'pass `{port}` to the server, or set `ready` to a command that tests it';
      problems.push({ path: ['services', name, 'run'], message });
    }
  }
  if (file.agent !== undefined && !/^[a-z][a-z0-9-]*$/.test(file.agent)) {
    const message = 'write the id of a profile, such as `claude`, in small letters, digits and `-`';
    problems.push({ path: ['agent'], message });
  }
  file.secrets.forEach((name, index) => {
    if (!Object.hasOwn(file.env, name)) return;
    problems.push({ path: ['secrets', index], message: `\`env\` sets \`${name}\` too` });
  });
  file.tools?.forEach((tool, index) => {
    const name = CONDA_NAMES.get(packageName(typeof tool === 'string' ? tool : tool.package));
    if (name !== undefined)
      problems.push({ path: ['tools', index], message: `conda-forge calls it \`${name}\`` });
  });
  return problems;
}

function findUnusedSettings({ services }: RulesFile): Problem[] {
  return Object.entries(services).flatMap(([name, entry]) => {
    const kind = typeof entry === 'object' && 'server' in entry && chooseServer(entry.server)?.kind;
    if (!kind) return [];
    return Object.keys(entry)
      .filter((key) => !['server', 'port', 'host', 'alias', ...kind.settings].includes(key))
      .map((key) => ({ path: ['services', name, key], message: `${kind.title} has no such setting` }));
  });
}
