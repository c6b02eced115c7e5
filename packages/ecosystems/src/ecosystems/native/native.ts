import { type Program } from '../common/tool-needs.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

export const C_COMPILER: Program = { name: 'c-compiler', version: 'cc --version', lineLength: 1 };
export const CXX_COMPILER: Program = { name: 'cxx-compiler', version: 'c++ --version', lineLength: 1 };

/** What the build tools for C and C++ share. */
export const native: PartialEcosystem = {
  name: 'C and C++',
  programs: [C_COMPILER, CXX_COMPILER],
  source: { ending: /\.(?:c|cc|cpp|cxx|h|hpp)$/, isEmbedded: true, isCompiled: true },
  files: {
    manifests: ['meson.build'],
    build: ['meson.build'],
    generated: ['*.pb.cc', '*.pb.h'],
    ignored: ['*.o'],
  },
  commands: { linter: /cppcheck|clang-tidy/, formatter: /clang-format/ },
  machine: {
    variables: ['LD_LIBRARY_PATH', 'PKG_CONFIG_PATH', 'CC', 'CXX', 'SDKROOT', 'DEVELOPER_DIR'],
    mainProgram: 'cc',
  },
};
