/** The Go service of M19 with the installed command in Docker Compose and in a swarm of one node. */
import { freePort } from '@whoosh/servers';
import { FILES } from '../../compose/repository.ts';
import { prepareSite, type Site } from '../../compose/site.ts';
import { Gitea } from '../../main-workflow/gitea.ts';
import { registryNetworks } from '../../main-workflow/registry-networks.ts';
import { Rest } from '../../main-workflow/rest.ts';
import { WITHOUT_REVIEWER } from '../../main-workflow/user-repository.ts';
import { faultsOf, type Line, type Measured, type Row } from '../row.ts';
import { startTeamGitea, type TeamGitea } from '../systems/team-gitea.ts';
import { startWorkingWhoosh } from '../systems/working-whoosh.ts';
import { goService } from './go-service.ts';
import { type Fixes, fixTwice, sandboxWithRegistries } from './two-fixes.ts';

const AIM = { factor: 1.5, plusSeconds: 20 };
const WAYS = {
  Compose: { start: 'compose up', token: 'compose token', stop: 'compose down --volumes' },
  Swarm: { start: 'stack deploy', token: 'stack token', stop: 'stack rm --volumes' },
};

async function fixIn(way: keyof typeof WAYS, site: Site, server: TeamGitea): Promise<Fixes> {
  const { start, token, stop } = WAYS[way];
  await using resources = new AsyncDisposableStack();
  resources.defer(async () => void (await site.sh(`whoosh ${stop}`)));
  await site.sh(`whoosh ${start}`);
  const whoosh = {
    rest: new Rest(site.url, await site.sh(`whoosh ${token}`)),
    gitea: new Gitea(server.url, server.developerToken),
    directory: await site.sh('pwd'),
  };
  // The image has no script of this checkout.
  const files = { ...goService.files, 'agent.sh': FILES['agent.sh'] };
  return await fixTwice(whoosh, { ...goService, title: `${goService.title} ${way}`, files });
}

async function fixInContainers(): Promise<Record<keyof typeof WAYS, Fixes>> {
  await using resources = new AsyncDisposableStack();
  const server = resources.use(await startTeamGitea());
  const site = await prepareSite(resources, { url: server.url, token: server.botToken });
  await site.install();
  await site.configure({
    ...WITHOUT_REVIEWER,
    WHOOSH_GITEA_BASE_URL: `http://${site.host}:${site.giteaPort}`,
    WHOOSH_GITEA_WEBHOOK_URL: `${site.url}/webhooks/gitea`,
    WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '100000',
    WHOOSH_AGENT_EGRESS: 'packages',
    WHOOSH_AGENT_EGRESS_NETWORKS: await registryNetworks(),
    STACK: `whoosh-bench-${await freePort()}`,
    STACK_PORT: new URL(site.url).port,
    STACK_PORT_MODE: 'host',
    STACK_ENDPOINT_MODE: 'dnsrr',
  });
  return { Compose: await fixIn('Compose', site, server), Swarm: await fixIn('Swarm', site, server) };
}

async function fixOnMachine(): Promise<Fixes> {
  await using whoosh = await startWorkingWhoosh(await sandboxWithRegistries());
  return await fixTwice(whoosh, goService);
}

async function measure(): Promise<Measured> {
  const measured = Object.entries(await fixInContainers());
  const up = await fixOnMachine();
  const { factor, plusSeconds } = AIM;
  return {
    lines: measured.map(([way, { second }]): Line => ({
      what: `${goService.title} in ${way}: label → ready, second fix with proof`,
      figure: second,
      unit: 's',
      baseline: { what: '`whoosh up`', figure: up.second },
      aim: {
        words: `at most ${factor} × the baseline + ${plusSeconds} s`,
        isMet: second <= factor * up.second + plusSeconds,
      },
    })),
    figures: Object.fromEntries(
      measured.flatMap(([way, { parts }]) =>
        Object.entries(parts).map(([name, value]) => [`${way.toLowerCase()}_${name}`, value]),
      ),
    ),
    baseline: up.parts,
    faults: measured.flatMap(([way, { parts }]) =>
      faultsOf({ [`installs of tools for the second fix in ${way}`]: parts['second_tool_installs'] ?? 0 }),
    ),
  };
}

export const inContainers: Row = {
  name: 'M24',
  subject: 'builds',
  method:
    'The fixes of M19, with the installed command in Docker Compose and in a swarm of one node. Each agent has the default limits, so one core, and gets Go from conda-forge. The row fails when the second fix installs a tool. The baseline is `whoosh up` with the sandbox, which has all cores and the Go of the machine.',
  preparationMinutes: 15,
  measure,
};
