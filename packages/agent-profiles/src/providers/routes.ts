/** Which requests the model relay forwards. Files, batches and administration would work with the real key and are not counted. */
import { type usage } from '@whoosh/contracts';

export interface ModelRoute {
  /** Below the base address of the provider. */
  readonly path: string;
  /** Undefined: the request is free of charge. */
  readonly api: usage.ModelApi | undefined;
  /** Where the path names the model. */
  readonly model: string | undefined;
}

interface Pattern {
  readonly method: 'GET' | 'POST';
  readonly path: RegExp;
  readonly api?: usage.ModelApi;
}

const PATTERNS: Readonly<Record<usage.ModelProvider, readonly Pattern[]>> = {
  anthropic: [
    { method: 'POST', path: /^\/v1\/messages$/, api: 'messages' },
    { method: 'POST', path: /^\/v1\/messages\/count_tokens$/ },
    { method: 'GET', path: /^\/v1\/models(?:\/\w[\w.:-]*)?$/ },
  ],
  openai: [
    { method: 'POST', path: /^\/v1\/chat\/completions$/, api: 'chat' },
    { method: 'POST', path: /^\/v1\/responses(?:\/compact)?$/, api: 'responses' },
    { method: 'POST', path: /^\/v1\/responses\/input_tokens$/ },
    { method: 'GET', path: /^\/v1\/models(?:\/\w[\w.:-]*)?$/ },
  ],
  google: [
    {
      method: 'POST',
      path: /^\/v1(?:beta|alpha)?\/models\/(?<model>\w[\w.-]*):(?:generateContent|streamGenerateContent)$/,
      api: 'gemini',
    },
    { method: 'POST', path: /^\/v1(?:beta|alpha)?\/models\/\w[\w.-]*:countTokens$/ },
    { method: 'GET', path: /^\/v1(?:beta|alpha)?\/models(?:\/\w[\w.-]*)?$/ },
  ],
};

export function findModelRoute(
  provider: usage.ModelProvider,
  method: string,
  path: string,
): ModelRoute | undefined {
  for (const pattern of PATTERNS[provider]) {
    const match = pattern.method === method ? pattern.path.exec(path) : null;
    if (match) return { path, api: pattern.api, model: match.groups?.['model'] };
  }
  return undefined;
}
