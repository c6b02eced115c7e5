/** A Prometheus and a subscriber that are no part of the stack use what the commands print. */
import { parseEnv } from 'node:util';
import { dockerCommand, dockerProgram } from '@whoosh/launcher';
import { repositoryRoot } from '@whoosh/servers/paths';
import { expect, test } from 'vitest';
import { runLauncher } from '../main-workflow/command-line.ts';
import { SUBSCRIBER_PROGRAMS } from '../main-workflow/manual-subscriber.ts';
import { Prometheus } from '../observability/prometheus.ts';

const { STACK = '', NODE_IMAGE = '' } = process.env;
const SERVICES = 'composer council docker-proxy egress gateway monitor orchestrator pulse reverb'.split(' ');

const printed = (command: string) =>
  runLauncher(repositoryRoot, ['--checkout', command, '--stack', STACK], process.env);

test('Prometheus has every service up, and promtool finds nothing', async () => {
  const job = await printed('prometheus');
  await using prometheus = await Prometheus.withConfig(job);
  const targets = async () =>
    (await prometheus.query('min by (service) (up)'))
      .map(({ metric, value }) => `${metric['service']} ${value[1]}`)
      .toSorted();
  await expect
    .poll(targets, { timeout: 90_000, interval: 1_000 })
    .toEqual(SERVICES.map((name) => `${name} 1`));
  expect(await prometheus.lintTargets(/credentials: (\S+)/.exec(job)?.[1] ?? '')).toEqual([]);
});

test('NATS has no port, and a container in the network of subscribers gets reports', async () => {
  const login = parseEnv(await printed('subscribe'));
  expect(login['NATS_URL']).toBe(`nats://${STACK}_nats:4222`);
  const program = SUBSCRIBER_PROGRAMS.get('reports.mts')?.replace(
    'message.ack();',
    'await message.ackAck(); process.exit();',
  );
  const output = await dockerCommand(await dockerProgram(), [
    'run',
    '--rm',
    `--network=${STACK}_subscribers`,
    `--volume=${repositoryRoot}/node_modules:/node_modules:ro`,
    ...Object.entries(login).map(([name, value]) => `--env=${name}=${value}`),
    NODE_IMAGE,
    'node',
    `--eval=${program}`,
  ]);
  expect(JSON.parse(output)).toMatchObject({ type: 'backbeat.barreport.v1' });
});
