import { findUnpairedTool } from '../conversation.ts';
import { asObject, asObjects, asText, type Json } from '../json.ts';
import { type ProviderCall, type Turn } from '../types.ts';
import { GEMINI_MODELS, type GeminiModel } from './models.ts';

/** Google accepts each name in camel case and in snake case. */
const FIELDS =
  /^(?:model|contents|tools|tool_?config|safety_?settings|system_?instruction|generation_?config|cached_?content|service_?tier|store|labels)$/i;

/** Returns the message with which Google refuses the call. */
export function findViolation(
  { body, model: name }: ProviderCall,
  turns: readonly Turn[],
): string | undefined {
  if (turns.length === 0) return '* GenerateContentRequest.contents: contents is not specified\n';
  const model = GEMINI_MODELS.get(name);
  if (model === undefined) return undefined;
  const unknown = Object.keys(body).find((field) => !FIELDS.test(field));
  if (unknown !== undefined)
    return `Invalid JSON payload received. Unknown name "${unknown}": Cannot find field.`;
  return (
    checkThinking(asObject(asObject(body['generationConfig'])['thinkingConfig']), model) ??
    checkResults(turns) ??
    (model.refusedLevels === 'all' ? undefined : checkSignatures(body, turns))
  );
}

function checkThinking(config: Json, { refusedLevels, alwaysThinks }: GeminiModel): string | undefined {
  const level = asText(config['thinkingLevel']).toUpperCase();
  if (level === '') {
    return alwaysThinks && config['thinkingBudget'] === 0
      ? 'Budget 0 is invalid. This model only works in thinking mode.'
      : undefined;
  }
  if (config['thinkingBudget'] !== undefined)
    return 'You can only set only one of thinking budget and thinking level.';
  if (refusedLevels === 'all') return 'Thinking level is not supported for this model.';
  return refusedLevels.includes(level)
    ? `Thinking level ${level} is not supported for this model. Please retry with other thinking level.`
    : undefined;
}

function checkResults(turns: readonly Turn[]): string | undefined {
  const unpaired = findUnpairedTool(turns);
  if (unpaired === undefined) return undefined;
  return unpaired.missing === 'call'
    ? 'Please ensure that function response turn comes immediately after a function call turn.'
    : 'Please ensure that the number of function response parts is equal to the number of function call parts of the function call turn.';
}

/** Since Gemini 3, the first function call of each step after the last user message must return with its signature. */
function checkSignatures(body: Json, turns: readonly Turn[]): string | undefined {
  const current = asObjects(body['contents']).slice(
    turns.findLastIndex(({ userText }) => userText !== '') + 1,
  );
  const isUnsigned = current.some((content) => {
    const call = asObjects(content['parts']).find((part) => 'functionCall' in part);
    return call !== undefined && (call['thoughtSignature'] ?? call['thought_signature']) === undefined;
  });
  return isUnsigned
    ? 'Function call is missing a thought_signature in functionCall parts. This is required for tools to work correctly.'
    : undefined;
}
