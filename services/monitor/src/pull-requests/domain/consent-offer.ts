import { allowLine, unallowedFiles } from '@whoosh/contracts/consent';
import { codeBlock } from '@whoosh/pull-request-text';
import { type Evidence } from './evidence.ts';

/** Empty when no consent can change the status of the proof, as after the push of a person. */
export function consentOffer({ proof, change, submitted }: Evidence): string {
  const files = unallowedFiles(proof);
  if (files.length === 0 || change !== submitted) return '';
  return `If these tests may change, write this line in a comment:\n\n${codeBlock(allowLine(files))}`;
}
