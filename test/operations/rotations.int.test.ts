/** Services that are started again with other secrets, as by `docker stack deploy`, and what the BarReports say about it. */
import { connect } from '@nats-io/transport-node';
import { type backbeat, inboxPrefix } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { FIRST_SECRET, openStack, PATIENT } from './stack-processes.ts';

const NEW = 'the-second-secret-of-at-least-32-characters';

test(
  'reports show a rotation, and fail while a service is left on a secret that does not work',
  { timeout: 300_000 },
  async () => {
    await using resources = new AsyncDisposableStack();
    const stack = await openStack(resources);
    await Promise.all([stack.announce('nats'), stack.announce('postgres')]);
    await stack.start('setup').exited;
    const operator = await connect({
      servers: stack.nats.url,
      user: 'operator',
      pass: 'of-operator',
      inboxPrefix: inboxPrefix('operator'),
    });
    resources.defer(() => operator.close());
    const reports: backbeat.BarReport[] = [];
    operator.subscribe('backbeat.*.report', {
      callback: (_failure, message) => void reports.push(message.json()),
    });
    const running = new Map<string, ReturnType<typeof stack.start>>();
    const deploy = async (name: string, env: Record<string, string> = {}) => {
      await running.get(name)?.stop();
      running.set(name, stack.start(name, { BACKBEAT_ROTATION_GRACE: '1s', ...env }));
    };
    /** Forgets the reports before the found one. */
    const next = async (isIt: (report: backbeat.BarReport) => boolean) => {
      const found = await until(() => reports.find(isIt), PATIENT);
      reports.splice(0, reports.indexOf(found) + 1);
      return found;
    };
    const names = (category: string, name: string) => (report: backbeat.BarReport) =>
      report.issues.some((issue) => issue.category === category && issue.description?.endsWith(`: ${name}`));

    for (const name of ['pulse', 'gateway', 'council']) await deploy(name);
    await Promise.all([...running.values()].map(({ logs }) => logs('service started')));
    await deploy('reverb');
    // Reverb first reports the windows before its start, all at once. Its first survey ends two live windows later.
    const isLive = ({ issues }: backbeat.BarReport) =>
      issues.every(({ category }) => category !== 'missed_beats');
    await until(() => reports.filter(isLive).length >= 5, PATIENT);
    expect(reports.filter((report) => !report.secret_rotations_ok)).toEqual([]);

    await deploy('gateway', { WHOOSH_AUTH_JWT_SECRET: NEW, WHOOSH_AUTH_JWT_SECRET_PREVIOUS: FIRST_SECRET });
    // Reverb is replaced in the same deployment, and still knows the values before.
    await deploy('reverb');
    const rotated = await next(names('secrets_rotated', 'gateway:WHOOSH_AUTH_JWT_SECRET'));
    expect(rotated.secret_rotations_ok).toBe(true);

    await deploy('council', { WHOOSH_CALL_SECRET: NEW });
    expect((await next(names('rotations_failed', 'council:WHOOSH_CALL_SECRET'))).secret_rotations_ok).toBe(
      false,
    );
    await deploy('council');
    await next((report) => report.secret_rotations_ok);

    await deploy('council', { NATS_PASSWORD: 'a-former-password' });
    expect((await next(names('rotations_failed', 'council:NATS_PASSWORD'))).secret_rotations_ok).toBe(false);
  },
);
