import { acceptance, environments, planChoices, proof, reproduction, work } from '@whoosh/contracts';
import { maskSecrets } from '@whoosh/stdx';
import { type Run } from './run.ts';

type Result = Pick<Run, 'reason' | 'report'>;

/** The agent host has masked the secrets that it knew. People and tasks read the result, so the monitor does not rely on that. */
export function maskedResult({ reason, report }: Result, secrets: readonly string[]): Result {
  // A secret can contain another one.
  const longestFirst = secrets.toSorted((one, other) => other.length - one.length);
  // The mask is longer than a very short secret.
  const mask = (text: string, max: number) =>
    Array.from(maskSecrets(text, longestFirst)).slice(-max).join('');
  const withOutput = <Item extends { readonly output: string }>(item: Item): Item => ({
    ...item,
    output: mask(item.output, work.CHECK_OUTPUT_CHARACTERS_MAX),
  });
  return {
    reason: reason && mask(reason, environments.RUN_REASON_CHARACTERS_MAX),
    report: report && {
      ...report,
      steps: report.steps.map(withOutput),
      checks: report.checks.map(withOutput),
      ...(report.acceptance && {
        acceptance: report.acceptance.map((result) => ({
          ...result,
          output: mask(result.output, acceptance.EVIDENCE_CHARACTERS_MAX),
        })),
      }),
      ...(report.breakage?.failure && {
        breakage: {
          ...report.breakage,
          failure: mask(report.breakage.failure, reproduction.FAILURE_CHARACTERS_MAX),
        },
      }),
      ...(report.proof && { proof: proof.cleanQuotations(report.proof, mask) }),
      ...(report.plan && {
        plan: { ...report.plan, summary: mask(report.plan.summary, planChoices.PLAN_SUMMARY_CHARACTERS_MAX) },
      }),
      notices: report.notices.map((notice) => mask(notice, work.NOTICE_CHARACTERS_MAX)),
    },
  };
}
