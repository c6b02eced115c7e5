import { expect, test } from 'vitest';
import { EntityMap } from './entity-map.ts';

const entity = (id: string, revision = 1) => ({ id, revision, updated_at: '' });

test('a list after a reset replaces the old entities, but not what an event has brought meanwhile', () => {
  const map = new EntityMap();
  map.put([entity('gone'), entity('listed')]);
  map.doubt();
  map.put([entity('new'), entity('listed', 3)]);
  map.putList([entity('listed', 2)]);
  expect([...map.value.values()]).toEqual([entity('listed', 3), entity('new')]);
});
