/** What an agent gets beside the text of its task. */
import * as z from 'zod';
import { text } from './text.ts';

export const LinkedIssue = z.object({
  number: z.int().min(1),
  text: z.string().describe('In Markdown: what users with write access had written there at the trigger'),
});
export type LinkedIssue = z.infer<typeof LinkedIssue>;

export const EarlierAttempt = z.object({
  attempt: z.int().min(1),
  text: z.string().describe('In Markdown: how it ended, its summary, and what users with write access said'),
  diff: z.string().optional().describe('Of its pull request. A long one is truncated'),
});
export type EarlierAttempt = z.infer<typeof EarlierAttempt>;

export const Consent = z.object({
  by: z.string().describe('The user with write access who wrote `@whoosh allow`'),
  paths: z.array(z.string()).describe('The files whose tests may be changed or removed'),
});
export type Consent = z.infer<typeof Consent>;

export const CONSENT_FILES_MAX = 200;
export const ConsentFiles = z.array(text(500).min(1)).max(CONSENT_FILES_MAX);
