/** Reads the names that Bedrock, Vertex, OpenRouter, Azure and LiteLLM give to a model. */

export interface ModelName {
  /** The provider that the name routes the call to, as the price library calls it. */
  readonly host: string | undefined;
  /** The name that this provider gets. */
  readonly atHost: string;
  /** The name without any prefix, such as `claude-sonnet-4-5-20250929-v1:0`. */
  readonly bare: string;
  /** The only company that sells the model. Undefined for a model with open weights, which can run anywhere at any price. */
  readonly vendor: string | undefined;
  /** A prefix such as `ollama/` says that somebody else runs the model. */
  readonly hasUnknownPrefix: boolean;
}

/** LiteLLM's prefixes. `deepseek/` is not here, because local servers also use it for the author of a model. */
const HOSTS: ReadonlyMap<string, string> = new Map([
  ['azure', 'azure'],
  ['azure_ai', 'azure'],
  ['bedrock', 'aws'],
  ['cerebras', 'cerebras'],
  ['fireworks_ai', 'fireworks'],
  ['groq', 'groq'],
  ['mistral', 'mistral'],
  ['moonshot', 'moonshotai'],
  ['openrouter', 'openrouter'],
  ['together_ai', 'together'],
  ['vertex_ai', 'google'],
]);

const VENDORS: readonly (readonly [RegExp, string])[] = [
  [/^claude-/, 'anthropic'],
  [/^(?:gpt-\d|o\d(?:-|$)|codex-|chatgpt-)/, 'openai'],
  [/^gemini-/, 'google'],
  [/^grok-/, 'x-ai'],
];

/** These name the vendor or the API, and so do not change the price. */
const NEUTRAL_PREFIX =
  /^(?:anthropic|openai|google|gemini|x-?ai|models|publishers|responses|converse|invoke|arn:aws.*)$/;

/** An optional region and the vendor, as in `us.anthropic.claude-sonnet-5-5`. */
const BEDROCK_PREFIX =
  /^(?:[a-z-]+\.)?(?:anthropic|openai|amazon|meta|mistral|deepseek|qwen|google|nvidia|writer)\.(?=[a-z])/;

/** Dates, Bedrock's revisions, and words that name a release of the same model. */
const VERSION =
  /(?:[-@](?:20\d{6}|20\d\d-\d\d-\d\d|00\d|latest|default|customtools|preview(?:-\d\d-\d{2,4})?|v1|v?\d:\d))+$/;

export function parseModelName(model: string): ModelName {
  // Claude Code selects the long context with a suffix such as `[1m]`. The price depends on the real size.
  const path = model
    .trim()
    .toLowerCase()
    .replace(/\[\d+[km]\]$/, '')
    .replace(/^litellm(?:_proxy)?\//, '')
    .split('/');
  const routed = path.length > 1 ? HOSTS.get(path[0] ?? '') : undefined;
  const rest = routed === undefined ? path : path.slice(1);
  const last = rest.at(-1) ?? '';
  const bare = last.replace(BEDROCK_PREFIX, '');
  const isBedrock = bare !== last;
  return {
    host: isBedrock ? 'aws' : routed,
    atHost: isBedrock ? last : rest.join('/'),
    bare,
    vendor: VENDORS.find(([pattern]) => pattern.test(bare))?.[1],
    hasUnknownPrefix: !rest.slice(0, -1).every((prefix) => NEUTRAL_PREFIX.test(prefix)),
  };
}

export function withoutVersion(name: string): string {
  return name.replace(VERSION, '');
}

/** Equal for all names of one model: `us.anthropic.claude-haiku-4-5-20251001-v1:0` and `anthropic/claude-haiku-4.5`. */
export function modelKey(model: string): string {
  return withoutVersion(parseModelName(model).bare).replaceAll('.', '-');
}
