import { type HttpMocks } from '../ecosystem.ts';
import { collectFacts } from '../list.ts';

export const HTTP_MOCKS: readonly HttpMocks[] = collectFacts((it) => it.network?.mocks);
