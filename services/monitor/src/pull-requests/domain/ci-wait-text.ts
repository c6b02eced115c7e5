import { names, type Style } from '@whoosh/pull-request-text';
import { RUNNER_ADVICE } from '../../repositories/domain/warnings.ts';
import { type CiState } from './pull-request-state.ts';

/** What pending CI does or waits for, as lines without a full stop. */
export function ciWaitLines({ isIdle = false, withoutRunner }: CiState, style: Style): string[] {
  const running = isIdle ? [] : ['CI is running'];
  if (withoutRunner === undefined) return isIdle ? ['Waits for a report of CI'] : running;
  return [...running, `${style.strong('Waits for a runner:')} ${names(withoutRunner, style)}`, RUNNER_ADVICE];
}
