import { Document, isMap, isScalar, visit } from 'yaml';
import { type Project } from './domain/project.ts';

const HEADER = ` WHOOSH in Docker Compose. \`whoosh compose up\` writes this file from your settings, and replaces your edits.
 Put your own additions into compose.override.yml beside it. \`docker compose\` works in this folder.`;

const COMMENTS: Readonly<Record<string, string>> = {
  'services.nats': 'Carries all messages between the services.',
  'services.setup': 'Prepares the database and the streams, and ends. The services wait for it.',
  'services.pulse': 'Sends the beat.',
  'services.reverb': 'Writes the BarReports.',
  'services.monitor': 'Reads issues from Gitea, and writes pull requests.',
  'services.composer': 'Chooses the agents for a task.',
  'services.council': 'Plans projects.',
  'services.orchestrator': 'Gives each agent a waiting container. It has no access to Docker.',
  'services.egress': 'The proxy through which agents reach package registries.',
  'services.gateway': 'Serves the page and the API, and relays git and model calls for agents.',
  'services.agent':
    'The code of repositories runs here. Each container serves one agent, and then starts again empty.',
  'services.agent.user':
    'Only the supervisor is root. It runs the agent as the user 1000, without capabilities.',
  'services.agent.dns': 'No server answers here, so agents cannot send data out in questions about names.',
  'services.install': 'The same, for the installs of default branches.',
  'networks.chorus_net':
    'The only network of agents. It has no way out, and this machine has no address on it.',
  'networks.subscribers': 'For your containers that read BarReports: see `whoosh subscribe`.',
  'volumes.supervisors':
    'The sockets at which the orchestrator reaches the supervisors. Agents cannot open this folder.',
};
const ONE_LINE_CHARACTERS_MAX = 70;

export function projectText(project: Project): string {
  const document = new Document(project, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  document.commentBefore = HEADER;
  visit(document, {
    Collection(_, node) {
      node.flow = JSON.stringify(node).length <= ONE_LINE_CHARACTERS_MAX;
    },
  });
  const annotate = (node: unknown, prefix: string): void => {
    for (const [at, { key, value }] of (isMap(node) ? node.items : []).entries()) {
      if (!isScalar(key)) continue;
      const path = `${prefix}${String(key.value)}`;
      key.spaceBefore = at > 0 && ['', 'services.'].includes(prefix);
      if (path in COMMENTS) key.commentBefore = ` ${COMMENTS[path]}`;
      annotate(value, `${path}.`);
    }
  };
  annotate(document.contents, '');
  return document.toString({ lineWidth: 0, nullStr: '', flowCollectionPadding: false });
}
