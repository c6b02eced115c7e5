/** `.whoosh/prometheus.yml`: with it, a Prometheus of the user reads the dev run and has the alerts of the stack. */
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { writePrivateFile } from '@whoosh/servers/files';
import { repositoryRoot } from '@whoosh/servers/paths';
import { parse, stringify } from 'yaml';

const stackFolder = join(repositoryRoot, 'deploy', 'prometheus');

interface StackConfig {
  readonly scrape_configs: readonly Readonly<Record<string, unknown>>[];
}

/** Takes the configuration of the stack. Only the way to find and to read the services differs. */
export async function writePrometheusConfig(
  directory: string,
  metricsToken: string | undefined,
): Promise<void> {
  const stack = parse(await readFile(join(stackFolder, 'prometheus.yml'), 'utf8')) as StackConfig;
  const config = {
    ...stack,
    rule_files: [join(stackFolder, 'alerts.yml')],
    scrape_configs: stack.scrape_configs.map((job) => ({
      ...job,
      authorization: metricsToken === undefined ? undefined : { credentials: metricsToken },
      dns_sd_configs: undefined,
      relabel_configs: undefined,
      file_sd_configs: [{ files: [prometheusTargetsPath(directory)] }],
    })),
  };
  await writePrivateFile(join(directory, 'prometheus.yml'), stringify(config));
}

/** Prometheus reads this file again when it changes. `admin` has the admin address of each process by its name. */
export async function writePrometheusTargets(
  directory: string,
  admin: Readonly<Record<string, string>>,
): Promise<void> {
  const targets = Object.entries(admin).map(([name, url]) => ({
    targets: [new URL(url).host],
    labels: { service: name.replace(/-\d+$/, '') },
  }));
  await writePrivateFile(prometheusTargetsPath(directory), `${JSON.stringify(targets, undefined, 2)}\n`);
}

export function prometheusTargetsPath(directory: string): string {
  return resolve(directory, 'prometheus-targets.json');
}
