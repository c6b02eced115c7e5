/** Divides the processor time of a running WHOOSH by the kind of process. */
import { readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { processorSeconds, readProcesses } from '../../counts/processor-time.ts';
import { type StartedCommand } from '../systems/start-command.ts';
import { countTotalTime, type TotalTime } from './total-time.ts';

/** A host that ends is counted until its last sample. The rest of its time counts for `git`, and stays in the total. */
const SAMPLE_EVERY_MS = 200;

/** `services` includes the launcher. `git` includes the other programs that services and hosts run outside of a sandbox. */
export type Kind = 'total' | 'services' | 'postgres' | 'nats' | 'hosts' | 'git' | 'sandboxes';

export interface TimeByKind extends Disposable {
  readonly method: TotalTime['method'];
  /** Only the difference of two readings has a meaning. No sandbox may run during a reading. */
  seconds(): Readonly<Record<Kind, number>>;
}

export function countTimeByKind({ pid: root, file }: StartedCommand): TimeByKind {
  const { postgres, nats, ...others } = file.pids;
  if (postgres === undefined || nats === undefined)
    throw new Error('WHOOSH has not started its own servers.');
  const services = new Set([root, ...Object.values(others)]);
  const total = countTotalTime(root);
  const seen = { services: new Map<number, number>(), hosts: new Map<number, number>() };
  const sample = () => {
    for (const { pid, parent, ownSeconds } of readProcesses()) {
      if (services.has(pid)) seen.services.set(pid, ownSeconds);
      else if (services.has(parent) && isNode(pid)) seen.hosts.set(pid, ownSeconds);
    }
  };
  const timer = setInterval(sample, SAMPLE_EVERY_MS);
  return {
    method: total.method,
    seconds() {
      sample();
      const trees = processorSeconds({ root, postgres, nats });
      const tree = (name: string) => trees.get(name) ?? Number.NaN;
      const own = { services: sum(seen.services.values()), hosts: sum(seen.hosts.values()) };
      const all = total.seconds();
      return {
        total: all,
        ...own,
        postgres: tree('postgres'),
        nats: tree('nats'),
        git: tree('root') - own.services - own.hosts,
        sandboxes: all - sum(trees.values()),
      };
    },
    [Symbol.dispose]() {
      clearInterval(timer);
      total[Symbol.dispose]();
    },
  };
}

function sum(values: Iterable<number>): number {
  return [...values].reduce((all, value) => all + value, 0);
}

function isNode(pid: number): boolean {
  try {
    return basename(readlinkSync(`/proc/${pid}/exe`)) === 'node';
  } catch {
    return false;
  }
}
