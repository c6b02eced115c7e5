/** A step with `continue-on-error` still counts when a later step fails the job for its outcome. */
import { textAt, valueAt } from '@whoosh/ecosystems';
import { type Contexts, holds } from './expressions.ts';

const OUTCOME = /steps\.([\w*-]+)\.outcome/g;
const FAILS = /\bexit +(?!0)|^\s*false\s*$|setFailed|^\s*(?:test|\[\[?) [^&|\n]*(?:success|failure)/m;

/** Whether `later` fails, or tries the same script again, after `step` has failed. */
export function checksOutcome(later: unknown, step: unknown, contexts: Contexts): boolean {
  const id = textAt(step, 'id');
  const isOwn = (name: string | undefined): boolean => name === id || name === '*';
  const script = textAt(later, 'run') ?? textAt(later, 'with', 'script') ?? '';
  const condition = textAt(later, 'if')?.replaceAll(OUTCOME, (_, name: string) =>
    isOwn(name) ? "'failure'" : "'success'",
  );
  return (
    id !== undefined &&
    holds(valueAt(step, 'continue-on-error'), contexts) &&
    JSON.stringify(later)
      .matchAll(OUTCOME)
      .some(([, name]) => isOwn(name)) &&
    (FAILS.test(script) || script === textAt(step, 'run')) &&
    !holds(valueAt(later, 'continue-on-error'), contexts) &&
    holds(condition ?? true, contexts)
  );
}
