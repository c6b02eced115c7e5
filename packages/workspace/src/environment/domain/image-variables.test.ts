import { expect, test } from 'vitest';
import { imageVariables } from './image-variables.ts';

test('commands get the variables of an own image, but not those of WHOOSH', () => {
  const env = { ANDROID_HOME: '/sdk', NATS_PASSWORD_FILE: '/run/secrets/a', CHORUS_TASK_ID: '1', HOME: '/' };
  expect(imageVariables({ ...env, WHOOSH_REPOSITORY_IMAGE: 'android:3' })).toEqual({ ANDROID_HOME: '/sdk' });
  expect(imageVariables(env)).toEqual({});
});
