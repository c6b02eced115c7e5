import { type KnownAgent } from './known-agent.ts';

export const builtin: KnownAgent = {
  protocol: 'acp',
  providers: [],
  install: 'it is part of WHOOSH',
  start: () => ({
    command: ['{node}', '{builtin}'],
    variables: { NODE_COMPILE_CACHE: '{compile_cache}' },
    files: {},
  }),
};
