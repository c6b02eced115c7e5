import { expect, test } from 'vitest';
import { hasAddress } from './provider-tools.ts';

const ADDRESS = 'https://example.com/?data=secret';
const DATA = 'data:image/png;base64,AAAA';
const inMessage = (...content: unknown[]) => ({ messages: [{ role: 'user', content }] });

test.each([
  inMessage({ type: 'image', source: { type: 'url', url: ADDRESS } }),
  inMessage({ type: 'tool_result', content: [{ type: 'document', source: { type: 'url', url: ADDRESS } }] }),
  inMessage({ type: 'image_url', image_url: { url: ADDRESS } }),
  { input: [{ role: 'user', content: [{ type: 'input_image', image_url: ADDRESS }] }] },
  { input: [{ type: 'function_call_output', output: [{ type: 'input_file', file_url: ADDRESS }] }] },
  { contents: [{ parts: [{ fileData: { fileUri: ADDRESS } }] }] },
  { contents: [{ parts: [{ file_data: { file_uri: ADDRESS } }] }] },
])('the provider would read an address: %j', (body) => {
  expect(hasAddress(body)).toBe(true);
});

test.each([
  inMessage({ type: 'text', text: ADDRESS }),
  inMessage({ type: 'image', source: { type: 'base64', data: 'AAAA' } }),
  inMessage({ type: 'image_url', image_url: { url: DATA } }),
  inMessage({ type: 'file', file: { filename: 'a.pdf', file_data: DATA } }),
  inMessage({ type: 'tool_use', input: { type: 'image', image_url: ADDRESS } }),
  { input: [{ role: 'user', content: [{ type: 'input_image', image_url: DATA }] }] },
  { input: [{ role: 'user', content: [{ type: 'input_file', file_data: DATA }] }] },
  { tools: [{ type: 'function', parameters: { properties: { image_url: { type: 'string' } } } }] },
  { contents: [{ parts: [{ functionCall: { args: { type: 'url', url: ADDRESS } } }] }] },
])('the provider would read no address: %j', (body) => {
  expect(hasAddress(body)).toBe(false);
});
