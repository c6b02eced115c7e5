/**
 * The account of programs that only read beats and BarReports. nats-server checks no permission for a reply subject or for the settings
 * of a consumer. So this account has no JetStream, its consumers read a copy of the reports, and reverb creates them.
 */
import { STREAMS } from '../streams.ts';

export const SUBSCRIBERS = {
  user: 'subscriber',
  /** Mirrors `BACKBEAT_REPORTS`, and subscribers reach it under both names. It has no consumer of a service. */
  copy: 'SUBSCRIBER_REPORTS',
  /** Here reverb gets the requests to create a consumer. */
  consumerRequests: 'backbeat.v1.subscriber.consumer',
  consumersMax: 16,
  connectionsMax: 64,
  subscriptionsMax: 64,
  payloadBytesMax: 4_096,
} as const;

const { copy, consumerRequests } = SUBSCRIBERS;

export const SUBSCRIBED: readonly string[] = ['backbeat.*.beat', 'backbeat.*.report'];

/** A request that passes from the account of subscribers to that of the services. */
export interface SubscriberRequest {
  /** What a client sends, if that differs from `local`. On these subjects, nats-server itself would answer that JetStream is off. */
  readonly sent: readonly string[];
  readonly local: string;
  readonly served: string;
  readonly hasManyReplies?: boolean;
}

function aboutReports(request: string, rest: string): SubscriberRequest {
  return {
    sent: [STREAMS.BACKBEAT_REPORTS.name, copy].map((stream) => `$JS.API.${request}.${stream}${rest}`),
    local: `reports.${request}${rest}`,
    served: `$JS.API.${request}.${copy}${rest}`,
  };
}

function toReverb(request: string, rest: string): SubscriberRequest {
  return { ...aboutReports(`CONSUMER.${request}`, rest), served: `${consumerRequests}.${request}${rest}` };
}

const unchanged = (subject: string): SubscriberRequest => ({ sent: [], local: subject, served: subject });

export const SUBSCRIBER_REQUESTS: readonly SubscriberRequest[] = [
  // Clients begin with it. The answer has only totals and limits.
  { sent: ['$JS.API.INFO'], local: 'reports.INFO', served: '$JS.API.INFO' },
  ...['STREAM.INFO', 'CONSUMER.NAMES', 'CONSUMER.LIST'].map((request) => aboutReports(request, '')),
  ...['CONSUMER.INFO', 'CONSUMER.DELETE'].map((request) => aboutReports(request, '.*')),
  { ...aboutReports('CONSUMER.MSG.NEXT', '.*'), hasManyReplies: true },
  toReverb('CREATE', ''),
  toReverb('CREATE', '.>'),
  toReverb('DURABLE.CREATE', '.*'),
  unchanged(`$JS.ACK.${copy}.>`),
  unchanged(`$JS.API.DIRECT.GET.${STREAMS.BACKBEAT_BEATS.name}.backbeat.*.beat`),
];
