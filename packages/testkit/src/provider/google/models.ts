export interface GeminiModel {
  /** The values of `thinkingLevel` that the model refuses. Models before Gemini 3 refuse all. */
  readonly refusedLevels: readonly string[] | 'all';
  /** Such a model refuses a `thinkingBudget` of 0. */
  readonly alwaysThinks?: boolean;
}

const FAMILIES: readonly (readonly [GeminiModel, string])[] = [
  [
    { refusedLevels: ['MINIMAL'] },
    'gemini-4-neon gemini-4-hydrogen gemini-4-carbon gemini-3.8-flash gemini-3.7-flash',
  ],
  [
    { refusedLevels: ['MINIMAL'], alwaysThinks: true },
    'gemini-3.1-pro-preview gemini-3.1-pro-preview-customtools gemini-pro-latest',
  ],
  [
    { refusedLevels: [] },
    'gemini-3.6-flash gemini-3.5-flash gemini-3.5-flash-lite gemini-3.1-flash-lite gemini-3-flash-preview gemini-flash-latest gemini-flash-lite-latest',
  ],
  [{ refusedLevels: 'all' }, 'gemini-2.5-flash-lite'],
];

/** From the catalogue of pi 1.9.1, without the models that LiteLLM 1.114.2 lists as ended by December 2026. */
export const GEMINI_MODELS: ReadonlyMap<string, GeminiModel> = new Map(
  FAMILIES.flatMap(([model, names]) => names.split(' ').map((name) => [name, model] as const)),
);
