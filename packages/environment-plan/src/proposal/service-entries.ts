import { Document } from 'yaml';
import { type Service } from '../plan/plan.ts';

/** The value of `services` for a YAML file, in which each server takes one line. */
export function serviceEntries(services: readonly Service[]): Record<string, unknown> {
  return Object.fromEntries(
    services.map(({ name, run, ready, server }): [string, unknown] => {
      if (server === undefined) return [name, { run, ready }];
      const isBare = Object.keys(server).length === 1;
      return [name, isBare ? server.server : new Document().createNode(server, { flow: true })];
    }),
  );
}
