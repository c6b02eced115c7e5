/** Writes a {@link TestReport} to the file that `TEST_REPORT_FILE` names. Vitest's own JSON report leaves out unhandled errors. */
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { type Reporter, type SerializedError, type TestModule } from 'vitest/node';
import { type FileReport, type TestReport } from './test-report.ts';

// oxlint-disable-next-line import/no-default-export -- Vitest loads a reporter only as a default export.
export default class ReportWriter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    const origins = errors.map((error) => error['VITEST_TEST_PATH']);
    const report: TestReport = {
      files: modules.map((module) => {
        const count = (state: 'passed' | 'failed' | 'skipped'): number =>
          [...module.children.allTests(state)].length;
        const hasEnded = module.state() === 'passed' || module.state() === 'skipped';
        const { duration, collectDuration } = module.diagnostic();
        return {
          path: relative(process.cwd(), module.moduleId),
          passed: count('passed'),
          failed: count('failed'),
          skipped: count('skipped'),
          hasFailed: !hasEnded || origins.includes(module.moduleId),
          seconds: (duration + collectDuration) / 1_000,
          timeUse: (module.meta() as Partial<FileReport>).timeUse ?? {},
        };
      }),
      otherErrors: origins.filter((origin) => !modules.some(({ moduleId }) => moduleId === origin)).length,
    };
    writeFileSync(process.env['TEST_REPORT_FILE'] ?? '', JSON.stringify(report));
  }
}
