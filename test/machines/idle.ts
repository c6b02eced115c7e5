/**
 * `make bench-idle-stack`: the processor time of a stack with default settings that watches one repository. Each argument is a checkout
 * after `make pack`. Each stack has a machine with its own engine, and all are measured during the same minutes.
 *
 * It counts all processes of a machine, with their ended children. So the health checks count for Docker. Gitea runs elsewhere.
 */
import { execFile } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { runWithResources } from '../containers/run-with-resources.ts';
import { GITEA_TOKENS, install, print, startSite } from './installed.ts';
import { GITEA_URL } from './sample.ts';
import { type SwarmMachine } from './swarm.ts';

const SETTLE_MS = 120_000;
const SAMPLES = 3;
/** One period of the longest health check. */
const SAMPLE_MS = 125_000;
const TICK_MS = 10;
const PARTS: Readonly<Record<string, RegExp>> = {
  services: /^node|MainThread/,
  NATS: /^nats-server/,
  PostgreSQL: /^postgres/,
  Docker: /./,
};

/** Since the start of the machine, by part. */
async function processorMs(machine: SwarmMachine): Promise<Record<string, number>> {
  const read = await machine.inside('sh', '-c', 'cat /proc/[0-9]*/stat || true');
  const { stdout } = await promisify(execFile)(...read);
  const sums: Record<string, number> = {};
  for (const [, name = '', fields = ''] of stdout.matchAll(/^\d+ \((.*)\) (.*)$/gm)) {
    // utime, stime, cutime and cstime
    const ticks = fields
      .split(' ')
      .slice(11, 15)
      .reduce((sum, each) => sum + Number(each), 0);
    const part = Object.keys(PARTS).find((each) => PARTS[each]?.test(name)) ?? '';
    for (const key of [part, 'all']) sums[key] = (sums[key] ?? 0) + ticks * TICK_MS;
  }
  return sums;
}

await runWithResources(async (resources) => {
  const checkouts = process.argv.slice(2);
  const site = await startSite(resources, checkouts.length);
  for (const [at, machine] of site.machines.entries()) {
    const shell = await install(site, machine, checkouts[at] ?? '');
    await shell(`docker swarm init
      WHOOSH_GITEA_BASE_URL=${GITEA_URL} WHOOSH_GITEA_TOKEN=${GITEA_TOKENS.operator} WHOOSH_AGENT=builtin whoosh stack deploy
      whoosh stack token | whoosh connect http://localhost:8080
      whoosh repos add acme/orders`);
  }
  await wait(SETTLE_MS);
  for (let sample = 0; sample < SAMPLES; sample += 1) {
    const before = await Promise.all(site.machines.map(processorMs));
    await wait(SAMPLE_MS);
    for (const [at, after] of (await Promise.all(site.machines.map(processorMs))).entries()) {
      const share = (part: string) => (100 * ((after[part] ?? 0) - (before[at]?.[part] ?? 0))) / SAMPLE_MS;
      const parts = ['all', ...Object.keys(PARTS)].map((part) => `${part} ${share(part).toFixed(1)}`);
      print(`${checkouts[at]}, in % of a core: ${parts.join(', ')}`);
    }
  }
  return 0;
});
