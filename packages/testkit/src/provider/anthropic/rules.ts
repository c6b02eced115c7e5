import { findUnpairedTool } from '../conversation.ts';
import { asNumber, asObject, asObjects, asText, type Json } from '../json.ts';
import { type ProviderCall, type Turn } from '../types.ts';
import { CLAUDE_MODELS, type ClaudeModel } from './models.ts';

const THINKING_BUDGET_MIN = 1024;

/** The fields of a request in @anthropic-ai/sdk. A beta can add others, also undocumented ones. */
const FIELDS = new Set(
  `billing_policy cache_control compaction container context_management diagnostics fallback_credit_token fallbacks inference_geo
  max_tokens mcp_servers messages metadata model output_config output_format resumption server_timeout_minutes service_tier speed
  stop_sequences stream system temperature thinking thread tool_choice tools top_k top_p`.split(/\s+/),
);

/** Returns the message with which Anthropic refuses the call. */
export function findViolation(call: ProviderCall, turns: readonly Turn[]): string | undefined {
  const { body } = call;
  const missing = ['max_tokens', 'messages'].find((name) => body[name] === undefined);
  if (missing !== undefined) return `${missing}: Field required`;
  if ((asNumber(body['max_tokens']) ?? -1) < 0) return 'max_tokens: Input should be a valid integer';
  if (turns.length === 0) return 'messages: at least one message is required';
  const model = CLAUDE_MODELS.get(call.model);
  if (model === undefined) return undefined;
  const sampling = ['temperature', 'top_p', 'top_k'].find((name) => name in body);
  if (sampling !== undefined && call.headers['anthropic-version'] === '2026-10-21') {
    return `${sampling}: Extra inputs are not permitted`;
  }
  const extra = Object.keys(body).find((name) => !FIELDS.has(name));
  if (extra !== undefined && call.headers['anthropic-beta'] === undefined) {
    return `${extra}: Extra inputs are not permitted`;
  }
  const maxTokens = Number(body['max_tokens']);
  if (maxTokens > model.outputMax) {
    return `max_tokens: ${maxTokens} > ${model.outputMax}, which is the maximum allowed number of output tokens for ${call.model}`;
  }
  return checkThinking(body, model) ?? checkSampling(body, model) ?? checkMessages(body, turns);
}

function checkThinking(body: Json, model: ClaudeModel): string | undefined {
  const thinking = asObject(body['thinking']);
  const type = asText(thinking['type']);
  if (model.refusedThinking.includes(type)) {
    return type === 'adaptive'
      ? 'adaptive thinking is not supported on this model'
      : `"thinking.type.${type}" is not supported for this model. Use "thinking.type.adaptive" and "output_config.effort" to control thinking behavior.`;
  }
  if (type !== 'enabled') return undefined;
  const budget = asNumber(thinking['budget_tokens']) ?? 0;
  if (budget < THINKING_BUDGET_MIN) {
    return `thinking.enabled.budget_tokens: Input should be greater than or equal to ${THINKING_BUDGET_MIN}`;
  }
  return budget >= Number(body['max_tokens'])
    ? '`max_tokens` must be greater than `thinking.budget_tokens`.'
    : undefined;
}

function checkSampling(body: Json, model: ClaudeModel): string | undefined {
  const temperature = asNumber(body['temperature']);
  const topP = asNumber(body['top_p']);
  const hasTemperature = temperature !== undefined && temperature !== 1;
  if (!model.hasSampling) {
    if (hasTemperature) return '`temperature` is deprecated for this model.';
    if (topP !== undefined && topP < 0.99) return '`top_p` is deprecated for this model.';
    return body['top_k'] === undefined ? undefined : '`top_k` is deprecated for this model.';
  }
  if (hasTemperature && ['enabled', 'adaptive'].includes(asText(asObject(body['thinking'])['type']))) {
    return '`temperature` may only be set to 1 when thinking is enabled or in adaptive mode.';
  }
  return temperature !== undefined && topP !== undefined
    ? '`temperature` and `top_p` cannot both be specified for this model. Please use only one.'
    : undefined;
}

function checkMessages(body: Json, turns: readonly Turn[]): string | undefined {
  const blocks = asObjects(body['messages']).flatMap((message) => asObjects(message['content']));
  if (blocks.some((block) => block['type'] === 'text' && block['text'] === '')) {
    return 'messages: text content blocks must be non-empty';
  }
  // The earlier messages of a thread are stored at the provider.
  const unpaired = body['thread'] === undefined ? findUnpairedTool(turns) : undefined;
  if (unpaired === undefined) return undefined;
  return unpaired.missing === 'call'
    ? `messages.${unpaired.index}.content.0: unexpected \`tool_use_id\` found in \`tool_result\` blocks: ${unpaired.id}. Each \`tool_result\` block must have a corresponding \`tool_use\` block in the previous message.`
    : `messages.${unpaired.index}: \`tool_use\` ids were found without \`tool_result\` blocks immediately after: ${unpaired.id}. Each \`tool_use\` block must have a corresponding \`tool_result\` block in the next message.`;
}
