import { type EnvSchema } from './config/index.ts';
import { offerToLoader } from './load-service.ts';
import { ServiceRunner } from './service-runner.ts';
import { type ServiceSpec } from './service.ts';

/** Runs a service from reading its settings to the end of the process. The README describes the steps. */
export async function runService<Schema extends EnvSchema>(spec: ServiceSpec<Schema>): Promise<void> {
  if (offerToLoader(spec as unknown as ServiceSpec<EnvSchema>)) return;
  const { exitCode } = await new ServiceRunner().run(spec, process.env);
  process.exit(exitCode);
}
