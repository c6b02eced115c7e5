import { expect, test } from 'vitest';
import { newSpec } from '../../../test/runtime-contract.ts';
import { agentService } from './agent-service.ts';

test.each([
  ['${{ secrets.TOKEN }}', '${{"{{"}} secrets.TOKEN }}'],
  ['{{{x}}}', '{{"{{"}}{x}}}'],
  ['{"a": {}}', '{"a": {}}'],
])('an issue with %s is no template of Docker', (text, expected) => {
  const { environment } = newSpec();
  const spec = newSpec({ environment: { ...environment, CHORUS_TASK_DESC: text } });
  const service = agentService(spec, {
    networkId: 'n',
    constraints: [],
    resources: { cpus: 1, memoryBytes: 1, reservedCpus: 1, reservedMemoryBytes: 1, pidsMax: 1 },
    environment: {},
    labels: {},
    secrets: [],
    mountsDockerSocket: false,
  });
  expect(service).toHaveProperty(
    'TaskTemplate.ContainerSpec.Env',
    expect.arrayContaining([`CHORUS_TASK_DESC=${expected}`]),
  );
});
