/** What a council must consider and answer. */
import { withoutControls } from '@whoosh/stdx';
import { withoutMiddle } from '../../../feedback/domain/feedback-text.ts';

export const POINT_CHARACTERS_MAX = 16_000;

export function pointBody(body: string): string {
  const text = withoutControls(body).toWellFormed();
  return text.length <= POINT_CHARACTERS_MAX ? text : withoutMiddle(text, POINT_CHARACTERS_MAX);
}
