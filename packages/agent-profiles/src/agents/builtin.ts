import { type KnownAgent } from './known-agent.ts';

export const builtin: KnownAgent = {
  protocol: 'acp',
  providers: [],
  install: 'it is part of WHOOSH',
  lacks: ['web_search', 'mcp_servers'],
  start: () => ({
    command: ['{node}', '{builtin}'],
    variables: { NODE_COMPILE_CACHE: '{compile_cache}' },
    files: {},
  }),
};
