import {
  adminEnv,
  type EnvOfShape,
  type EnvSchema,
  type EnvShape,
  loggingEnv,
  PORT_MAX,
  requiredInteger,
  tracingEnv,
} from './config/index.ts';

/** The default admin ports. */
const ADMIN_PORTS: Readonly<Record<string, number>> = {
  pulse: 8081,
  reverb: 8082,
  gateway: 8090,
  monitor: 8091,
  composer: 8092,
  council: 8093,
  orchestrator: 8094,
  'agent-sim': 8095,
  egress: 8096,
  'docker-proxy': 8097,
};
const BACKBEAT_SERVICES = new Set(['pulse', 'reverb', 'agent-sim']);

const adminPort = () => requiredInteger({ min: 0, max: PORT_MAX }).optional();

/** The variables that every service reads. */
const lifecycleEnv = { ...adminEnv, ...loggingEnv, ...tracingEnv, WHOOSH_ADMIN_PORT: adminPort() };
export type LifecycleEnv = EnvOfShape<typeof lifecycleEnv>;

/** `BACKBEAT_ADMIN_PORT` (the flag `--admin-port`) for the services of BACKBEAT, `WHOOSH_<SERVICE>_ADMIN_PORT` for the others. */
export function adminPortVariable(service: string): string {
  if (BACKBEAT_SERVICES.has(service)) return 'BACKBEAT_ADMIN_PORT';
  return `WHOOSH_${service.replaceAll('-', '_').toUpperCase()}_ADMIN_PORT`;
}

/** The service's schema with the variables of every service. For a variable in both, the service's definition has priority. */
export function serviceSchema(own: EnvSchema, portVariable: string): EnvSchema {
  const added: EnvShape = { ...lifecycleEnv, [portVariable]: adminPort() };
  const missing = Object.entries(added).filter(([name]) => !Object.hasOwn(own.shape, name));
  return own.safeExtend(Object.fromEntries(missing));
}

/** The specific variable, `WHOOSH_ADMIN_PORT`, the default port, or any free port. */
export function adminPortOf(
  env: Readonly<Record<string, unknown>>,
  portVariable: string,
  service: string,
): number {
  const chosen = env[portVariable] ?? env['WHOOSH_ADMIN_PORT'] ?? ADMIN_PORTS[service] ?? 0;
  return Number(chosen);
}
