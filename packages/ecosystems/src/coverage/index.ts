import { type Collector } from './collector.ts';
import { go } from './go/index.ts';
import { node } from './node/index.ts';
import { python } from './python/index.ts';

export {
  type Collection,
  type Download,
  type FileCoverage,
  type Measurement,
  withoutMisses,
} from './collector.ts';
export { isCoverageReport, readCoverageReports } from './reports.ts';

export const COLLECTORS: readonly Collector[] = [go, node, python];
