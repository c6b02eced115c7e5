import { slurp } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const form = { who: 'agent-or-service' } as const;
const ADDRESS = 'ucxl://agent:7:eng-lead@acme.shop:0199a000-0000-7000-8000-000000000002/*^/notes/search.md';

export const SLURP_ROUTES: readonly Route[] = [
  callRoute('post', '/api/v1/slurp/submit', slurp.submit, {
    ...form,
    operation: 'submitDocument',
    status: 201,
    message: 'Document stored',
    lenient: true,
    examples: { request: { ucxl_address: ADDRESS, content: '# Search', media_type: 'text/markdown' } },
  }),
  callRoute('get', '/api/v1/slurp/artifacts/{ucxlAddr}', slurp.getArtifact, {
    ...form,
    params: { ucxlAddr: 'ucxl_address' },
    operation: 'getDocument',
    message: 'Document',
  }),
];
