import { existsSync, globSync, readlinkSync } from 'node:fs';
import { type Disk } from '../domain/permission/places.ts';

export const disk: Disk = {
  exists: existsSync,
  glob: (pattern) => globSync(pattern),
  linkTarget(path) {
    try {
      return readlinkSync(path);
    } catch {
      return undefined;
    }
  },
};
