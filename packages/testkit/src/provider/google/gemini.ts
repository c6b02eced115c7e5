/** Gemini's generateContent API. */
import { deltas } from '../conversation.ts';
import { asObject, asObjects, asText, contentText, type Json } from '../json.ts';
import { type Dialect, type Output, type Turn } from '../types.ts';
import { invalidArgument } from './errors.ts';
import { findViolation } from './rules.ts';

export const gemini: Dialect = {
  provider: 'google',
  turns,
  tools: (body) =>
    asObjects(body['tools'])
      .flatMap((tool) => Object.entries(tool))
      .flatMap(([type, value]) =>
        /^function_?declarations$/i.test(type) ? asObjects(value).map((one) => asText(one['name'])) : type,
      )
      .map((name) => ({ name })),
  check(call) {
    const violation = findViolation(call, turns(call.body));
    return violation === undefined ? undefined : invalidArgument(violation);
  },
  whole: (output) => chunk(output, part(output), true),
  events(output) {
    const { content } = output;
    const parts = 'text' in content ? deltas(content.text).map((text) => ({ text })) : [part(output)];
    return [...parts.map((one) => chunk(output, one, false)), chunk(output, { text: '' }, true)];
  },
  failingEvents: (_output, error) => [error.body],
};

/** Ids of function calls are optional, so a result belongs to a call by its name. */
function turns(body: Json): Turn[] {
  return asObjects(body['contents']).map(({ role, parts }) => {
    const names = (field: string): string[] =>
      asObjects(parts).flatMap((one) => (field in one ? asText(asObject(one[field])['name']) : []));
    return {
      userText: role === 'model' ? '' : contentText(parts),
      calls: names('functionCall'),
      results: names('functionResponse'),
    };
  });
}

function part({ id, content }: Output): Json {
  if ('text' in content) return { text: content.text };
  return { functionCall: { name: content.tool, args: content.input }, thoughtSignature: btoa(id) };
}

function chunk({ id, model, tokens, usageFields, stop }: Output, one: Json, isLast: boolean): Json {
  const input = tokens.input + tokens.cache_read + tokens.cache_write;
  const output = isLast ? tokens.output : 1;
  const finishReason = stop === undefined ? 'STOP' : { max_tokens: 'MAX_TOKENS', refusal: 'SAFETY' }[stop];
  return {
    candidates: [{ content: { role: 'model', parts: [one] }, index: 0, ...(isLast && { finishReason }) }],
    usageMetadata: {
      promptTokenCount: input,
      candidatesTokenCount: output,
      totalTokenCount: input + output,
      ...(tokens.cache_read > 0 && { cachedContentTokenCount: tokens.cache_read }),
      ...(isLast && usageFields),
    },
    modelVersion: model,
    responseId: id,
  };
}
