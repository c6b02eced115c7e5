import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';

export interface PanelQuery {
  readonly dashboard: string;
  readonly panel: string;
  readonly query: string;
}

interface Dashboard {
  readonly templating: { readonly list: readonly { name: string; current: { value?: string } }[] };
  readonly title: string;
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
}

const FOLDER = join(repositoryRoot, 'deploy/grafana/dashboards');
/** Grafana replaces it with four scrape intervals or more. */
const RATE_INTERVAL = '$__rate_interval';

/** All queries of all dashboards, as Grafana sends them. */
export function panelQueries(rateInterval: string): PanelQuery[] {
  return readdirSync(FOLDER).flatMap((file) => {
    const { title, panels, templating } = JSON.parse(readFileSync(join(FOLDER, file), 'utf8')) as Dashboard;
    const valueOf = (variable: string) =>
      templating.list.find(({ name }) => `$${name}` === variable)?.current.value ?? variable;
    return panels.flatMap((panel) =>
      panel.targets.map(({ expr }) => ({
        dashboard: title,
        panel: panel.title,
        query: expr.replaceAll(RATE_INTERVAL, rateInterval).replaceAll(/\$\w+/g, valueOf),
      })),
    );
  });
}
