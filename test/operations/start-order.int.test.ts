/** A Swarm starts everything at once, so each program must wait quietly for what it needs. */
import { SERVICES } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { openStack } from './stack-processes.ts';

interface Line {
  readonly level: string;
  readonly msg: string;
}

test.each([
  [
    ['gateway', 'orchestrator', 'reverb'],
    ['nats', 'postgres'],
  ],
  [
    ['pulse', 'monitor', 'composer', 'council'],
    ['postgres', 'nats'],
  ],
] as const)(
  'with %j before the servers %j, and the job setup after them, no program logs an error',
  { timeout: 240_000 },
  async (early, servers) => {
    await using resources = new AsyncDisposableStack();
    const stack = await openStack(resources);
    const first = early.map((name) => stack.start(name));
    const allLog = (programs: typeof first, text: string) =>
      Promise.all(programs.map(({ logs }) => logs(text)));
    await allLog(first, 'waiting for');
    for (const server of servers) await stack.announce(server);
    await allLog(first, 'waiting for the job setup');
    const setup = stack.start('setup');
    expect(await setup.exited).toEqual([0, null]);
    await allLog(first, 'service started');
    const others = SERVICES.filter((name) => !first.some((one) => one.name === name)).map((name) =>
      stack.start(name),
    );
    await allLog(others, 'service started');

    for (const { name, lines } of [...first, setup, ...others]) {
      expect
        .soft(
          lines.filter((line) => /"level":"(error|fatal)"|"stack"|^[^{]/.test(line)),
          name,
        )
        .toEqual([]);
      const warnings = lines.map((line) => JSON.parse(line) as Line).filter(({ level }) => level === 'warn');
      // A busy machine can miss several beats, and that is no wait.
      const waits = warnings.map(({ msg }) => msg).filter((msg) => msg !== 'beat skipped');
      expect.soft(waits, `${name}: ${JSON.stringify(warnings)}`).toEqual([...new Set(waits)]);
    }
    expect(stack.natsLog()).not.toMatch(/\[ERR\]|Violation/);
  },
);
