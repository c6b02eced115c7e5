import { type EnvSchema } from './config/index.ts';
import { type ServiceSpec } from './service.ts';

/** Set while {@link loadService} imports a program. */
let receive: ((spec: ServiceSpec<EnvSchema>) => void) | undefined;

/** Imports the `main.ts` of a service without running the service. Call it once per file, and for one file at a time. */
export async function loadService(url: URL): Promise<ServiceSpec<EnvSchema>> {
  const specs: ServiceSpec<EnvSchema>[] = [];
  receive = (spec) => specs.push(spec);
  try {
    await import(url.href);
  } finally {
    receive = undefined;
  }
  if (specs[0] === undefined) throw new Error(`${url.href} does not call runService`);
  return specs[0];
}

/** Returns true when the service is being loaded, and so must not run by itself. */
export function offerToLoader(spec: ServiceSpec<EnvSchema>): boolean {
  receive?.(spec);
  return receive !== undefined;
}
