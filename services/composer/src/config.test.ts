import { ConfigError, readEnv } from '@whoosh/lifecycle/config';
import { expect, test } from 'vitest';
import { ComposerEnv, composerProblems, composerSettings } from './config.ts';

const DATABASE = { WHOOSH_DATABASE_PASSWORD: 'secret' };
const read = (source: Record<string, string>) =>
  readEnv(ComposerEnv, { ...DATABASE, ...source }, { check: composerProblems });

const DAY_MS = 24 * 60 * 60 * 1_000;

test('has the documented defaults', () => {
  expect(composerSettings(read({}))).toEqual({
    decision: {
      defaultStrategy: 'minimal_viable',
      isComplexityAnalysed: true,
      isRiskAssessed: true,
      hasAlternatives: false,
      threshold: 0.6,
      size: { min: 1, max: 3 },
    },
    languageModel: undefined,
    retryMs: 30_000,
    isAnalysisLogged: true,
    isTimeMeasured: true,
    retention: { eventsMs: 7 * DAY_MS, historyMs: 90 * DAY_MS, messagesMs: DAY_MS, rowsMax: 5_000_000 },
  });
});

test.for([
  { name: 'WHOOSH_COMPOSER_ENABLE_LLM_CLASSIFICATION', value: 'true' },
  { name: 'WHOOSH_COMPOSER_ENABLE_LLM_SKILL_ANALYSIS', value: '1' },
  { name: 'WHOOSH_COMPOSER_ENABLE_LLM_TEAM_MATCHING', value: 'yes' },
  { name: 'WHOOSH_COMPOSER_LLM_URL', value: 'localhost:11434' },
  { name: 'WHOOSH_COMPOSER_LLM_API', value: 'other' },
  { name: 'WHOOSH_COMPOSER_SKILL_MATCH_THRESHOLD', value: '1.2' },
  { name: 'WHOOSH_COMPOSER_DEFAULT_STRATEGY', value: 'everybody' },
  { name: 'WHOOSH_COMPOSER_MIN_TEAM_SIZE', value: '4' },
  { name: 'WHOOSH_COMPOSER_MAX_TEAM_SIZE', value: '4' },
])('rejects $name=$value and names the variable', ({ name, value }) => {
  expect(() => read({ [name]: value })).toThrow(ConfigError);
  expect(() => read({ [name]: value })).toThrow(name);
});

test('rejects a minimum size above the maximum', () => {
  const sizes = { WHOOSH_COMPOSER_MIN_TEAM_SIZE: '2', WHOOSH_COMPOSER_MAX_TEAM_SIZE: '1' };
  expect(() => read(sizes)).toThrow('WHOOSH_COMPOSER_MIN_TEAM_SIZE');
});

test('a step with a language model needs an address', () => {
  const on = { WHOOSH_COMPOSER_ENABLE_LLM_SKILL_ANALYSIS: 'true' };
  const url = { WHOOSH_COMPOSER_LLM_URL: 'http://127.0.0.1:11434' };
  expect(() => read(on)).toThrow('needs WHOOSH_COMPOSER_LLM_URL');
  const { languageModel } = composerSettings(read({ ...on, ...url }));
  expect(languageModel).toMatchObject({
    address: { api: 'ollama' },
    models: { skills: 'llama3.1:8b' },
    timeoutMs: 60_000,
  });
});

test('with the protocol of OpenAI, a step needs the name of its model', () => {
  const openai = {
    WHOOSH_COMPOSER_ENABLE_LLM_SKILL_ANALYSIS: 'true',
    WHOOSH_COMPOSER_LLM_API: 'openai',
    WHOOSH_COMPOSER_LLM_URL: 'https://api.openai.com/v1',
  };
  expect(() => read(openai)).toThrow('needs WHOOSH_COMPOSER_LLM_MODEL');
  const named = read({ ...openai, WHOOSH_COMPOSER_SKILL_ANALYSIS_MODEL: 'large' });
  expect(composerSettings(named).languageModel?.models).toEqual({ skills: 'large' });
});

test('each step may have its own model', () => {
  const { languageModel } = composerSettings(
    read({
      WHOOSH_COMPOSER_ENABLE_LLM_CLASSIFICATION: 'true',
      WHOOSH_COMPOSER_ENABLE_LLM_TEAM_MATCHING: 'true',
      WHOOSH_COMPOSER_LLM_URL: 'http://127.0.0.1:11434',
      WHOOSH_COMPOSER_LLM_MODEL: 'small',
      WHOOSH_COMPOSER_MATCHING_MODEL: 'large',
    }),
  );
  expect(languageModel?.models).toEqual({ classification: 'small', matching: 'large' });
});

test('a minimum size of three counts as two, because no team waits for a coordinator', () => {
  const { decision } = composerSettings(read({ WHOOSH_COMPOSER_MIN_TEAM_SIZE: '3' }));
  expect(decision.size).toEqual({ min: 2, max: 3 });
});
