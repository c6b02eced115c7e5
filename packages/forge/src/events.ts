/** What a webhook reports. Its content can be out of date, so treat it as a hint and read the object again. */
export type ForgeEvent = { readonly repositoryId: number } & (
  | { readonly type: 'issue'; readonly number: number }
  | {
      readonly type: 'comment';
      readonly number: number;
      readonly isOnPullRequest: boolean;
      readonly action: string;
      readonly commentId: number;
      readonly author: string;
      readonly body: string;
    }
  | {
      readonly type: 'pull_request';
      readonly number: number;
      readonly action: string;
      readonly title: string;
      readonly isMerged: boolean;
      /** The login of the user who has acted. */
      readonly sender: string;
    }
  | { readonly type: 'review'; readonly number: number }
  | {
      readonly type: 'push';
      readonly ref: string;
      readonly before: string;
      readonly after: string;
      readonly commits: number;
      readonly pusher: string;
    }
  | { readonly type: 'checks'; readonly commit: string }
);

/** A delivery as it is stored between the gateway and the monitor. */
export interface StoredDelivery {
  readonly headers: Readonly<Record<string, string>>;
  /** JSON as bytes, as text, or parsed. */
  readonly body: unknown;
}

export interface ParsedDelivery {
  readonly id: string | undefined;
  /** The forge's name of the event, or `other`. The set is closed, so it can be the label of a metric. */
  readonly name: string;
  /** Undefined when WHOOSH has no use for the delivery, or cannot read it. */
  readonly event: ForgeEvent | undefined;
  /** The commit, when the delivery reports a status of WHOOSH itself. */
  readonly ownStatusOn?: { readonly repositoryId: number; readonly commit: string };
}

export interface WebhookRequest {
  /** Names are compared without case. */
  header(name: string): string | undefined;
  readonly body: Uint8Array;
}

/** A delivery with a valid signature. */
export interface Delivery extends StoredDelivery {
  /** A UUID in lower case. */
  readonly id: string;
  /** The forge's name of the event. */
  readonly name: string;
  /** The signed JSON, unchanged. */
  readonly body: Uint8Array;
}

export interface RejectedDelivery {
  readonly code: 'unauthenticated' | 'unsupported_media_type' | 'invalid_argument';
  readonly message: string;
  readonly details?: Readonly<Record<string, unknown>>;
}

/** How a forge delivers events. It needs no connection. */
export interface WebhookFormat {
  /** Checks signature, headers and body. Each of the secrets is valid, so that one can be rotated. */
  verify(request: WebhookRequest, secrets: readonly string[]): Delivery | RejectedDelivery;
  /** The name of the event as the sender claims it. Nothing is checked, so it is only for logs. */
  claimedEvent(request: WebhookRequest): string;
  parse(delivery: StoredDelivery): ParsedDelivery;
}
