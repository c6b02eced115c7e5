export interface ClaudeModel {
  readonly outputMax: number;
  /** The values of `thinking.type` that the model refuses. */
  readonly refusedThinking: readonly string[];
  /** Models after Opus 4.6 refuse `temperature`, `top_p` and `top_k`. */
  readonly hasSampling: boolean;
}

const BUDGETED: ClaudeModel = { outputMax: 64_000, refusedThinking: ['adaptive'], hasSampling: true };
const BOTH: ClaudeModel = { outputMax: 128_000, refusedThinking: [], hasSampling: true };
const ADAPTIVE: ClaudeModel = { outputMax: 128_000, refusedThinking: ['enabled'], hasSampling: false };
const ALWAYS_THINKING: ClaudeModel = { ...ADAPTIVE, refusedThinking: ['enabled', 'disabled'] };

/** The type `Model` of @anthropic-ai/sdk 1.25.0, with the limits in the catalogue of pi 1.9.1. */
export const CLAUDE_MODELS: ReadonlyMap<string, ClaudeModel> = new Map([
  ['claude-opus-5-6', ADAPTIVE],
  ['claude-sonnet-5-6', ADAPTIVE],
  ['claude-fable-5-2', ALWAYS_THINKING],
  ['claude-mythos-5-2', ADAPTIVE],
  ['claude-haiku-5-5', ADAPTIVE],
  ['claude-sonnet-5-5', ALWAYS_THINKING],
  ['claude-fable-5-1', ALWAYS_THINKING],
  ['claude-opus-5-5', ALWAYS_THINKING],
  ['claude-mythos-5-1', ADAPTIVE],
  ['claude-sonnet-5', ADAPTIVE],
  ['claude-fable-5', ALWAYS_THINKING],
  ['claude-mythos-5', ALWAYS_THINKING],
  ['claude-opus-5', ADAPTIVE],
  ['claude-opus-4-8', ADAPTIVE],
  ['claude-opus-4-7', ADAPTIVE],
  ['claude-opus-4-6', BOTH],
  ['claude-sonnet-4-6', BOTH],
  ['claude-haiku-4-5', BUDGETED],
  ['claude-haiku-4-5-20251001', BUDGETED],
  ['claude-opus-4-5', BUDGETED],
  ['claude-opus-4-5-20251101', BUDGETED],
]);
