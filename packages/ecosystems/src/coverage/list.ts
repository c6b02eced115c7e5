import { type Collector } from './collector.ts';
import { go } from './go/index.ts';
import { node } from './node/index.ts';
import { python } from './python/index.ts';

export const COLLECTORS: readonly Collector[] = [go, node, python];
