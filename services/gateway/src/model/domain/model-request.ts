/** Changes the body of a model call before it goes to the provider. */
import { CallError, type usage } from '@whoosh/contracts';
import { type Json } from '@whoosh/agent-profiles/providers';
import { isRecord } from '@whoosh/stdx';
import { ToolFilter } from './provider-tools.ts';

/**
 * Settings that make the provider do or charge more than the budgets count: tools and prompts that are stored at the provider, other models,
 * and a higher price for a faster answer. A call in the background has no tokens in its first response.
 */
const REMOVED: ReadonlySet<string> = new Set([
  'mcp_servers',
  'web_search_options',
  'plugins',
  'prompt',
  'container',
  'data_sources',
  'cachedContent',
  'cached_content',
  'models',
  'fallbacks',
  'service_tier',
  'speed',
  'background',
]);
/** With these values, such a setting asks for nothing. */
const HARMLESS: ReadonlySet<unknown> = new Set([null, false, 'auto', 'default', 'standard', 'standard_only']);
/** These models search the web in each call. */
const SEARCH_MODEL = /:online$|-search-(?:preview|api)/;
const ALLOW_SEARCH = 'To allow web search, set `web_search: true` in the profile of the agent.';

export interface PreparedBody {
  readonly body: Json;
  /** The names of what the provider does not get. The agent host reports them. */
  readonly removed: readonly string[];
}

/**
 * Removes the tools that the provider runs and the settings above. Asks for the number of tokens where a stream would not contain it.
 * Refuses a call that exists only for such a tool, because the model would invent the tool's result.
 */
export function prepareBody(
  api: usage.ModelApi,
  body: Json,
  { maySearch }: { readonly maySearch: boolean },
): PreparedBody {
  const isRemoved = (name: string) =>
    REMOVED.has(name) && !HARMLESS.has(body[name]) && !(maySearch && name === 'web_search_options');
  const filter = new ToolFilter(api, maySearch);
  const kept = filter.inRequest(
    Object.fromEntries(Object.entries(body).filter(([name]) => !isRemoved(name))),
  );
  const removed = [...new Set([...filter.removed, ...Object.keys(body).filter(isRemoved)])];
  const hasLostAllTools = filter.removed.length > 0 && !filter.hasKeptTool;
  const choice = JSON.stringify(body['tool_choice'] ?? '');
  if (hasLostAllTools || filter.removed.some((name) => choice.includes(`"${name}"`))) {
    const advice = !maySearch && /search/i.test(filter.removed.join()) ? ` ${ALLOW_SEARCH}` : '';
    throw new CallError(
      'invalid_argument',
      `WHOOSH does not let the provider run ${filter.removed.join(', ')}.${advice}`,
    );
  }
  if (!maySearch && (SEARCH_MODEL.test(modelOf(body) ?? '') || removed.includes('web_search_options'))) {
    throw new CallError(
      'invalid_argument',
      `WHOOSH does not let the provider search the web. ${ALLOW_SEARCH}`,
    );
  }
  if (api !== 'chat' || body['stream'] !== true) return { body: kept, removed };
  const options = isRecord(body['stream_options']) ? body['stream_options'] : {};
  return { body: { ...kept, stream_options: { ...options, include_usage: true } }, removed };
}

const MODEL_CHARACTERS_MAX = 200;

export function modelOf({ model }: Json): string | undefined {
  return typeof model === 'string' && model !== '' ? model.slice(0, MODEL_CHARACTERS_MAX) : undefined;
}
