/** The images of WHOOSH. All are built from `deploy/Dockerfile`. */
import { readSwitch } from '@whoosh/lifecycle/config';

export interface Image {
  readonly name: string;
  /** The stage of the Dockerfile. */
  readonly target: 'service' | 'job' | 'agent' | 'sample';
  readonly buildArguments: Readonly<Record<string, string>>;
}

export interface ImageOptions {
  readonly version: string;
  /** The beginning of each name, such as `registry.example.com/team/`. Empty: the images stay on this machine. */
  readonly registry: string;
  /** The official image of Node, or a copy of it. Undefined: as the Dockerfile says. */
  readonly nodeImage: string | undefined;
  /** The npm packages of coding agents, separated by blanks. */
  readonly agentPackages: string;
  /** Agents get the larger image with Chromium. */
  readonly hasBrowser?: boolean;
}

const service = (name: string, program: string, adminPort: number): Image => ({
  name,
  target: 'service',
  buildArguments: { PROGRAM: program, ADMIN_PORT: String(adminPort) },
});

export const AGENT_IMAGE: Image = { name: 'whoosh-agent', target: 'agent', buildArguments: {} };

export const IMAGES: readonly Image[] = [
  service('whoosh-gateway', 'services/gateway', 8090),
  service('whoosh-monitor', 'services/monitor', 8091),
  service('whoosh-composer', 'services/composer', 8092),
  service('whoosh-council', 'services/council', 8093),
  service('whoosh-orchestrator', 'services/orchestrator', 8094),
  service('whoosh-egress', 'services/egress', 8096),
  service('whoosh-docker-proxy', 'services/docker-proxy', 8097),
  service('backbeat-pulse', 'services/pulse', 8081),
  service('backbeat-reverb', 'services/reverb', 8082),
  service('backbeat-agent-sim', 'services/agent-sim', 8095),
  { name: 'whoosh-setup', target: 'job', buildArguments: { PROGRAM: 'packages/setup' } },
  AGENT_IMAGE,
  { name: 'whoosh-sample', target: 'sample', buildArguments: {} },
];

/** The whole name of an image, such as `registry.example.com/team/whoosh-gateway:0.1.0`. */
export function imageReference(image: Image, options: ImageOptions): string {
  return `${options.registry}${image.name}${variant(image, options)}:${options.version}`;
}

function variant({ target }: Image, { hasBrowser }: ImageOptions): string {
  return target === 'agent' && hasBrowser ? '-browser' : '';
}

/** The arguments of `docker build` for one image, without the network. */
export function buildArguments(image: Image, options: ImageOptions): readonly string[] {
  const values = {
    ...(options.nodeImage !== undefined && { NODE_IMAGE: options.nodeImage }),
    ...image.buildArguments,
    ...(image.target === 'agent' && { AGENT_PACKAGES: options.agentPackages }),
  };
  return [
    '--file',
    'deploy/Dockerfile',
    '--target',
    `${image.target}${variant(image, options)}`,
    '--tag',
    imageReference(image, options),
    ...Object.entries(values).flatMap(([name, value]) => ['--build-arg', `${name}=${value}`]),
  ];
}

const REGISTRY_FORM = /^(?:[a-z0-9][a-z0-9._:-]*\/)*$/;
const VERSION_FORM = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/;

/** Reads `REGISTRY`, `NODE_IMAGE`, `AGENT_PACKAGES` and `AGENT_BROWSER`. Throws when Docker would reject a name made of them. */
export function readImageOptions(
  env: Readonly<Record<string, string | undefined>>,
  version: string,
): ImageOptions {
  const given = env['REGISTRY'] ?? '';
  const registry = given === '' || given.endsWith('/') ? given : `${given}/`;
  if (!REGISTRY_FORM.test(registry))
    throw new Error('REGISTRY is the beginning of image names, such as registry.example.com/team');
  if (!VERSION_FORM.test(version) || version === 'latest')
    throw new Error('VERSION has letters, digits, dots and dashes only, and is not "latest"');
  const nodeImage = env['NODE_IMAGE'] || undefined;
  const hasBrowser = readSwitch(env, 'AGENT_BROWSER', false);
  return { version, registry, nodeImage, hasBrowser, agentPackages: env['AGENT_PACKAGES'] ?? '' };
}
