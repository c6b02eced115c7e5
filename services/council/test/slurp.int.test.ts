import { agents, type CallError, councils, type Principal, slurp } from '@whoosh/contracts';
import { agentSeat } from '@whoosh/contracts/testing';
import { newId } from '@whoosh/lifecycle';
import { expect, test } from 'vitest';
import { agentPrincipal, RunningCouncil } from './running-council.ts';

const SERVICE: Principal = { kind: 'service', id: 'service:bubble', role: 'service' };
const addressOf = (agent: string, path = 'notes/search.md', task = newId()) =>
  `ucxl://${agent}:eng-lead@acme.shop:${task}/*^/${path}`;
const rejected = (code: string) => expect.objectContaining({ code }) as CallError;

test('stores versions of a document, and reads the newest or a named one', async () => {
  await using running = await RunningCouncil.start();
  const { bus } = running;
  const ucxl_address = addressOf('agent:7');
  const submit = (content: string, principal = agentPrincipal('agent:7')) =>
    bus.call(slurp.submit, { ucxl_address, content, media_type: 'text/markdown' }, { principal });
  const first = await submit('# One');
  expect(first).toMatchObject({ version: 1, bytes: 5, submitted_by: 'agent:7' });
  expect(await submit('# One')).toEqual(first);
  expect(await submit('# Two', SERVICE)).toMatchObject({ version: 2, submitted_by: 'service:bubble' });
  // The first content again is a change, so it must become the newest version.
  expect(await submit('# One')).toMatchObject({ version: 3 });
  const read = (version?: number) =>
    bus.call(slurp.getArtifact, { ucxl_address, ...(version && { version }) }, { principal: SERVICE });
  expect(await read()).toMatchObject({ version: 3, content: '# One' });
  expect(await read(2)).toMatchObject({ version: 2, content: '# Two' });
  await expect(read(4)).rejects.toEqual(rejected('not_found'));
});

test('agents that submit to one address at the same time get different versions', async () => {
  await using running = await RunningCouncil.start({ instances: 2 });
  const ucxl_address = addressOf('a');
  const submitted = await Promise.all(
    Array.from({ length: 20 }, (_, at) =>
      running.bus.call(
        slurp.submit,
        { ucxl_address, content: `# ${at}`, media_type: 'text/plain' },
        // The calls take turns, so the last one waits for all others.
        { principal: SERVICE, timeoutMs: 30_000 },
      ),
    ),
  );
  const versions = submitted.map(({ version }) => version).toSorted((a, b) => a - b);
  expect(versions).toEqual(Array.from({ length: 20 }, (_, at) => at + 1));
});

test('rejects documents of other agents, and documents that are too large', async () => {
  await using running = await RunningCouncil.start();
  const submit = (ucxl_address: string, content: string) =>
    running.bus.call(
      slurp.submit,
      { ucxl_address, content, media_type: 'text/plain' },
      { principal: agentPrincipal('me') },
    );
  await expect(submit(addressOf('other'), 'x')).rejects.toEqual(rejected('permission_denied'));
  await expect(submit('ucxl://me:x@p:t/x', 'x')).rejects.toEqual(rejected('invalid_argument'));
  await expect(submit(addressOf('me'), 'x'.repeat(councils.ARTIFACT_BYTES_MAX + 1))).rejects.toEqual(
    rejected('too_large'),
  );
});

test('the artifacts of a council are documents, and only the council changes them', async () => {
  await using running = await RunningCouncil.start({ pulse: true });
  const council = await running.activate(await running.formed(await running.brief()));
  const artifact = await running.add(council.id, 'gate_tests', 'qa-lead', '# Gate tests');
  const { ucxl_address } = artifact;
  const found = await running.bus.call(slurp.getArtifact, { ucxl_address }, { principal: SERVICE });
  expect(found).toMatchObject({ id: artifact.id, version: 1, content: '# Gate tests' });
  const overwrite = running.bus.call(
    slurp.submit,
    { ucxl_address, content: 'other', media_type: 'text/plain' },
    { principal: SERVICE },
  );
  await expect(overwrite).rejects.toEqual(rejected('failed_precondition'));
});

test('an agent that WHOOSH has started uses only the documents of its own task', async () => {
  await using running = await RunningCouncil.start();
  const own = newId();
  const principal = { ...agentPrincipal('me'), deployment_id: newId(), generation: 1 };
  running.bus.serve(agents.getSeat, () => Promise.resolve(agentSeat({ task_id: own })));
  await running.bus.flush();
  const submit = (task: string) =>
    running.bus.call(
      slurp.submit,
      { ucxl_address: addressOf('me', 'x', task), content: 'x', media_type: 'text/plain' },
      { principal },
    );
  expect(await submit(own)).toMatchObject({ version: 1 });
  await expect(submit(newId())).rejects.toEqual(rejected('permission_denied'));
  const other = running.bus.call(slurp.getArtifact, { ucxl_address: addressOf('me', 'x') }, { principal });
  await expect(other).rejects.toEqual(rejected('permission_denied'));
});
