import { expect, test } from 'vitest';
import { isFromRegistry } from './image-registry.ts';

test.each([
  ['registry.example/acme/agent:1', 'registry.example', true],
  ['registry.example/acme/agent:1', 'https://Registry.example:443/v2/', true],
  ['registry.example:5000/agent', 'registry.example:5000/acme', true],
  ['localhost/agent', 'localhost', true],
  ['acme/agent:1.2', 'https://index.docker.io/v1/', true],
  ['agent:1.2', 'docker.io', true],
  ['agent:1.2', 'registry.example', false],
  ['registry.example:5000/agent', 'registry.example', false],
  ['registry.example.other.example/agent', 'registry.example', false],
  ['other.example/registry.example/agent', 'registry.example', false],
])('the image %s gets the login for %s: %s', (image, address, expected) => {
  expect(isFromRegistry(image, address)).toBe(expected);
});
