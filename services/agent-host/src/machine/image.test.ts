import { expect, test } from 'vitest';
import { checkImage } from './image.ts';

const SWARM = { WHOOSH_AGENT_RUNTIME: 'swarm', WHOOSH_REPOSITORY_IMAGES: ['android:*'] };

test('without `image`, or in that image, there is nothing to say', () => {
  expect(checkImage(undefined, SWARM)).toEqual({});
  expect(checkImage('android:3', { ...SWARM, WHOOSH_REPOSITORY_IMAGE: 'android:3' })).toEqual({});
});

test('in a swarm, an image that is not on the list stops the work', () => {
  expect(checkImage('other:3', SWARM).problem).toContain('`other:3`, which is not on the list');
});

test('an image that was not used gets a notice with the reason', () => {
  expect(checkImage('other:3', { WHOOSH_REPOSITORY_IMAGES: [] })).toEqual({
    notice: expect.stringContaining('not started this agent in Docker Swarm') as string,
  });
  expect(checkImage('android:3', SWARM)).toEqual({
    notice: expect.stringContaining('running already') as string,
  });
});
