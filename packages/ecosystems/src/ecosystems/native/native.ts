import { type Program } from '../common/tool-needs.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

export const C_COMPILER: Program = { name: 'c-compiler', version: 'cc --version', lineLength: 1 };
export const CXX_COMPILER: Program = { name: 'cxx-compiler', version: 'c++ --version', lineLength: 1 };

/** A program of the machine that loads the result may have an older C++ library. A cached install also outlives the compiler's folder. */
const CXX = 'g++ -static-libstdc++ -static-libgcc -Wl,--exclude-libs,libstdc++.a';

/** What the build tools for C and C++ share. */
export const native: PartialEcosystem = {
  name: 'C and C++',
  programs: [C_COMPILER, CXX_COMPILER],
  onDemand: {
    // Ubuntu 24.04 has this version. Later ones reject much older code.
    specs: ['binutils', 'gcc=13', 'gxx=13'],
    programs: {
      cc: 'gcc',
      gcc: 'gcc',
      'c++': CXX,
      'g++': CXX,
      ar: 'ar',
      ranlib: 'ranlib',
      nm: 'nm',
      strip: 'strip',
    },
  },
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
