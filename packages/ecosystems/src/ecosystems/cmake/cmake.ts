import { type Ecosystem } from '../ecosystem.ts';
import { native } from '../native/native.ts';
import { CMAKE, cmakeRecogniser } from './recognise.ts';

export const cmake: Ecosystem = {
  name: 'CMake',
  basedOn: native,
  recogniser: cmakeRecogniser,
  programs: [CMAKE],
  files: {
    manifests: ['CMakeLists.txt'],
    build: ['CMakeLists.txt', '*.cmake'],
    ignored: ['CMakeFiles/', 'CMakeCache.txt'],
    cacheFolders: ['build'],
  },
  output: { wrongVersion: /or higher is required/ },
};
