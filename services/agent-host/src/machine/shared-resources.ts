/** What all hosts with the same work folder share. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { RunSlots } from '@whoosh/verifier';
import { Cache } from '@whoosh/workspace';
import { type Env, type StartEnv } from '../config.ts';

/** @param isTrusted false for the code of an outsider, which neither reads nor fills the cache of the node */
export function openCache(
  env: Pick<Env, 'WHOOSH_WORK_DIR' | `WHOOSH_AGENT_CACHE_${'SHARED' | 'MAX_MIB'}` | 'WHOOSH_NODE_CACHE_DIR'>,
  log: Log,
  isTrusted = true,
): Cache {
  const {
    WHOOSH_WORK_DIR: work,
    WHOOSH_AGENT_CACHE_SHARED: isShared,
    WHOOSH_AGENT_CACHE_MAX_MIB: mibMax,
  } = env;
  const nodeFolder = isTrusted ? env.WHOOSH_NODE_CACHE_DIR : undefined;
  return new Cache({ folder: join(work, 'cache'), nodeFolder, isShared, mibMax, log });
}

export function openRunSlots(env: Readonly<StartEnv>, cache: Cache): RunSlots {
  const ports = [...env.WHOOSH_SANDBOX_PORTS, ...(env.WHOOSH_AGENT_PROFILE?.sandbox?.ports ?? [])];
  const slots = env.WHOOSH_AGENT_EXTRA_RUNS_MAX ?? availableParallelism();
  return new RunSlots(cache, slots, env.WHOOSH_SANDBOX === 'on' && ports.length === 0);
}
