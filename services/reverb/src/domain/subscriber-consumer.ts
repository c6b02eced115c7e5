/** Which consumers a subscriber may have. */
import * as z from 'zod';

const Name = z.string().regex(/^[\w-]{1,128}$/, 'has up to 128 letters, digits, dashes and underscores');
const Filter = z
  .string()
  .refine(
    (subject) => !/\.(?:report|beat)$/.test(subject),
    'the stream has the subjects backbeat.*.report.store.*',
  );

/** NATS checks their values. All other settings are dropped: `direct` and `sourcing`, for example, would evade the limit of consumers. */
const PASSED_ON = [
  'description',
  'deliver_policy',
  'opt_start_seq',
  'opt_start_time',
  'ack_policy',
  'ack_wait',
  'max_deliver',
  'backoff',
  'replay_policy',
  'max_ack_pending',
  'inactive_threshold',
  'headers_only',
  'max_batch',
  'max_expires',
  'max_bytes',
];

const ConsumerRequest = z.object({
  action: z.string().optional(),
  config: z.object({
    ...Object.fromEntries(PASSED_ON.map((setting) => [setting, z.unknown().optional()])),
    name: Name.nullish(),
    durable_name: Name.nullish(),
    filter_subject: Filter.nullish(),
    filter_subjects: z.array(Filter).nullish(),
    deliver_subject: z.literal('', 'a subscriber can have only pull consumers').nullish(),
  }),
});
export type ConsumerRequest = z.infer<typeof ConsumerRequest>;

/** Returns the request with the allowed settings, or the reason to refuse it. */
export function sanitizeConsumerRequest(body: unknown): ConsumerRequest | string {
  const { data, error } = ConsumerRequest.safeParse(body);
  return data ?? error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; ');
}
