import { type IncomingHttpHeaders } from 'node:http';
import { type usage } from '@whoosh/contracts';
import { type Json } from './json.ts';

/** A request to generate text. */
export interface ProviderCall {
  readonly api: usage.ModelApi;
  readonly model: string;
  /** With the query. */
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Json;
  /** The whole body as it was sent. */
  readonly text: string;
  /** The text of the last user message that has one. */
  readonly prompt: string;
  /** The names of the offered tools. A tool without a name is listed by its type. */
  readonly tools: string[];
  /** The number of tool results in the conversation. */
  readonly step: number;
  /** Whether a tool result follows the prompt. */
  readonly hasNewResult: boolean;
  /** The provider's message, if it has refused the call. `answer` does not see such a call. */
  readonly rejection?: string;
}

/** The failures that the provider plays, and whether waiting cures them. */
export const FAILURE_KINDS = {
  overloaded: 'transient',
  overloaded_in_stream: 'transient',
  server_error: 'transient',
  server_error_in_stream: 'transient',
  bad_gateway: 'transient',
  broken_stream: 'transient',
  unfinished_stream: 'transient',
  no_response: 'transient',
  rate_limit: 'limit',
  rate_limit_in_stream: 'limit',
  daily_limit: 'limit',
  subscription_limit: 'limit',
  bad_key: 'final',
  no_credit: 'final',
  spend_limit: 'final',
  tier_spend_limit: 'final',
  unknown_model: 'final',
  context_too_long: 'final',
  request_above_limit: 'final',
} as const;
export type FailureName = keyof typeof FAILURE_KINDS;

/** The failures that a provider words itself and reports with a status. */
export type ErrorName = Exclude<
  FailureName,
  `${string}_in_stream` | 'bad_gateway' | 'broken_stream' | 'unfinished_stream' | 'no_response'
>;

/** An HTTP response as plain data. The body of a stream holds all its events. */
export interface ProviderReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** The connection is closed at this point, without the end of the response. */
  readonly cut?: 'before_headers' | 'after_body';
}

interface Generated {
  /** The default is 1000 tokens of input and 50 of output. */
  readonly usage?: Partial<usage.TokenCounts>;
  /** Further fields of the usage, in the API's own terms. An example is OpenRouter's `cost`. */
  readonly usageFields?: Json;
  readonly stop?: 'max_tokens' | 'refusal';
  readonly headers?: Readonly<Record<string, string>>;
}

export type Answer =
  | (Generated & { readonly text: string })
  /** A string is the input of a custom tool of the Responses API. */
  | (Generated & { readonly tool: string; readonly input: Json | string })
  /** Uses the shell tool that the call offers. A call without one gets the text "ok". */
  | (Generated & { readonly shell: string })
  | { readonly failure: FailureName; readonly retryAfterSeconds?: number }
  /** Is sent as it is, for the answers of other servers. */
  | { readonly reply: ProviderReply };

/** What a model has generated, before it gets the shape of an API. */
export interface Output {
  /** Is unique, and becomes a part of all ids in the response. */
  readonly id: string;
  readonly model: string;
  readonly content: { readonly text: string } | ToolCall;
  readonly tokens: usage.TokenCounts;
  readonly usageFields: Json;
  readonly stop: Generated['stop'];
}

export interface ToolCall {
  readonly tool: string;
  readonly namespace: string | undefined;
  readonly input: Json | string;
}

/** An error in the shape of a provider. */
export interface ApiError {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: Json & { readonly error: Json & { readonly message: string } };
}

export interface ErrorFacts {
  readonly model: string;
  readonly retryAfterSeconds: number;
  /** When the limit ends. */
  readonly resetAt: Date;
}

/** A message or item of a conversation. */
export interface Turn {
  readonly userText: string;
  /** The ids of the tools that it calls. */
  readonly calls: readonly string[];
  /** The ids of the calls that it answers. */
  readonly results: readonly string[];
}

export interface OfferedTool {
  readonly name: string;
  readonly namespace?: string;
}

/** How one API reads requests and writes responses. */
export interface Dialect {
  readonly provider: usage.ModelProvider;
  turns(body: Json): Turn[];
  tools(body: Json): OfferedTool[];
  /** Applies the rules of the API and, unless the model is a local one, those of the model. */
  check(call: ProviderCall): ApiError | undefined;
  whole(output: Output): Json;
  events(output: Output, request: Json): (Json | '[DONE]')[];
  /** The events of a stream that fails before it has generated anything. */
  failingEvents(output: Output, error: ApiError): Json[];
}
