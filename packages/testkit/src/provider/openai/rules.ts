import { findUnpairedTool } from '../conversation.ts';
import { asNumber, asObject, asObjects, asText, type Json } from '../json.ts';
import { type ApiError, type ProviderCall, type Turn } from '../types.ts';
import { openaiError } from './errors.ts';
import { GPT_MODELS, type GptModel } from './models.ts';

const RESPONSES_OUTPUT_MIN = 16;

/** The fields of a request in OpenAI's SDK. */
const CHAT_FIELDS = new Set(
  `audio frequency_penalty function_call functions logit_bias logprobs max_completion_tokens max_tokens messages metadata modalities
  model moderation n parallel_tool_calls prediction presence_penalty prompt_cache_key prompt_cache_options prompt_cache_retention
  reasoning_effort response_format safety_identifier seed service_tier stop store stream stream_options temperature tool_choice tools
  top_logprobs top_p user verbosity web_search_options`.split(/\s+/),
);

/** The Responses API accepts fields of Codex that the SDK lacks, so only those of Chat Completions count as unknown. */
const CHAT_ONLY_FIELDS = [
  'messages',
  'max_tokens',
  'max_completion_tokens',
  'reasoning_effort',
  'response_format',
];

export function checkChat(call: ProviderCall, turns: readonly Turn[]): ApiError | undefined {
  const { body } = call;
  if (turns.length === 0) return missingParameter('messages');
  const model = GPT_MODELS.get(call.model);
  if (model === undefined) return undefined;
  if (model.isResponsesOnly) {
    const message = 'This model is only supported in v1/responses and not in v1/chat/completions.';
    return openaiError(404, message, { param: 'model' });
  }
  const unknown = Object.keys(body).find((name) => !CHAT_FIELDS.has(name));
  if (unknown !== undefined) return unknownParameter(unknown);
  if (isSet(body['stream_options']) && body['stream'] !== true) {
    const message = "The 'stream_options' parameter is only allowed when 'stream' is enabled.";
    return openaiError(400, message, { param: 'stream_options' });
  }
  const effort = asText(body['reasoning_effort']);
  return (
    checkChatOutput(body, model) ??
    checkEffort('reasoning_effort', effort, model) ??
    checkSampling(call, effort, model) ??
    checkChatTools(call, effort, model) ??
    checkChatResults(turns)
  );
}

export function checkResponses(call: ProviderCall, turns: readonly Turn[]): ApiError | undefined {
  const { body } = call;
  const isContinued = isSet(body['previous_response_id']) || isSet(body['conversation']);
  if (!isSet(body['input']) && !isContinued) return missingParameter('input');
  const model = GPT_MODELS.get(call.model);
  if (model === undefined) return undefined;
  const unknown = CHAT_ONLY_FIELDS.find((name) => name in body);
  if (unknown !== undefined) return unknownParameter(unknown);
  const outputMax = asNumber(body['max_output_tokens']) ?? RESPONSES_OUTPUT_MIN;
  if (outputMax < RESPONSES_OUTPUT_MIN) {
    return openaiError(
      400,
      `Invalid 'max_output_tokens': integer below minimum value. Expected a value >= ${RESPONSES_OUTPUT_MIN}, but got ${outputMax} instead.`,
      { param: 'max_output_tokens', code: 'integer_below_min_value' },
    );
  }
  const effort = asText(asObject(body['reasoning'])['effort']);
  return (
    checkEffort('reasoning.effort', effort, model) ??
    checkSampling(call, effort, model) ??
    (isContinued ? undefined : checkResponsesResults(turns))
  );
}

function checkChatOutput(body: Json, model: GptModel): ApiError | undefined {
  if (model.efforts.length > 0 && isSet(body['max_tokens'])) {
    return unsupportedParameter('max_tokens', " Use 'max_completion_tokens' instead.");
  }
  const wanted = asNumber(body['max_completion_tokens'] ?? body['max_tokens']) ?? 0;
  if (wanted <= model.outputMax) return undefined;
  return openaiError(
    400,
    `max_tokens is too large: ${wanted}. This model supports at most ${model.outputMax} completion tokens, whereas you provided ${wanted}.`,
    { param: 'max_tokens', code: 'invalid_value' },
  );
}

function checkEffort(param: string, effort: string, { efforts }: GptModel): ApiError | undefined {
  if (effort === '' || efforts.includes(effort)) return undefined;
  if (efforts.length === 0) return unsupportedParameter(param);
  return openaiError(
    400,
    `Unsupported value: '${param}' does not support '${effort}' with this model. Supported values are: '${efforts.join("', '")}'.`,
    { param, code: 'unsupported_value' },
  );
}

/** A model accepts `temperature` and `top_p` only while it does not reason. */
function checkSampling({ api, body }: ProviderCall, effort: string, model: GptModel): ApiError | undefined {
  if (!isReasoning(effort, model)) return undefined;
  const param = ['temperature', 'top_p'].find((name) => (asNumber(body[name]) ?? 1) !== 1);
  if (param === undefined) return undefined;
  if (api !== 'chat' || param !== 'temperature') return unsupportedParameter(param);
  return openaiError(
    400,
    `Unsupported value: 'temperature' does not support ${Number(body[param])} with this model. Only the default (1) value is supported.`,
    { param, code: 'unsupported_value' },
  );
}

function checkChatTools(call: ProviderCall, effort: string, model: GptModel): ApiError | undefined {
  const { refusesChatTools } = model;
  if (refusesChatTools === undefined || asObjects(call.body['tools']).length === 0) return undefined;
  if (!isReasoning(effort, model) || (effort === '' && refusesChatTools === 'with_effort')) return undefined;
  return openaiError(
    400,
    `Function tools with reasoning_effort are not supported for ${call.model} in /v1/chat/completions. To use function tools, use /v1/responses or set reasoning_effort to 'none'.`,
    { param: 'reasoning_effort' },
  );
}

function checkChatResults(turns: readonly Turn[]): ApiError | undefined {
  const unpaired = findUnpairedTool(turns);
  if (unpaired === undefined) return undefined;
  const message =
    unpaired.missing === 'call'
      ? "Invalid parameter: messages with role 'tool' must be a response to a preceeding message with 'tool_calls'."
      : `An assistant message with 'tool_calls' must be followed by tool messages responding to each 'tool_call_id'. The following tool_call_ids did not have response messages: ${unpaired.id}`;
  return openaiError(400, message, { param: `messages.[${unpaired.index}].role` });
}

function checkResponsesResults(turns: readonly Turn[]): ApiError | undefined {
  const unpaired = findUnpairedTool(turns);
  if (unpaired === undefined) return undefined;
  const message =
    unpaired.missing === 'call'
      ? `No tool call found for function call output with call_id ${unpaired.id}.`
      : `No tool output found for function call ${unpaired.id}.`;
  return openaiError(400, message, { param: 'input' });
}

function isReasoning(effort: string, model: GptModel): boolean {
  return effort === '' ? model.reasonsByDefault === true : effort !== 'none';
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function missingParameter(param: string): ApiError {
  return openaiError(400, `Missing required parameter: '${param}'.`, {
    param,
    code: 'missing_required_parameter',
  });
}

function unknownParameter(param: string): ApiError {
  return openaiError(400, `Unknown parameter: '${param}'.`, { param, code: 'unknown_parameter' });
}

function unsupportedParameter(param: string, advice = ''): ApiError {
  const message = `Unsupported parameter: '${param}' is not supported with this model.${advice}`;
  return openaiError(400, message, { param, code: 'unsupported_parameter' });
}
