import { type Sample } from '../../sample.ts';
import { nativeSample } from '../native/sample-project.ts';

const CHECK =
  'cmake -S . -B "$HOME/build" && cmake --build "$HOME/build" --parallel 4 && ctest --test-dir "$HOME/build" --output-on-failure --no-tests=error';

export const SAMPLES: readonly Sample[] = [
  nativeSample(CHECK, {
    'CMakeLists.txt': `cmake_minimum_required(VERSION 3.20)
project(cart C)
enable_testing()
file(GLOB files tests/*.c)
foreach(file \${files})
  get_filename_component(name \${file} NAME_WE)
  add_executable(\${name} \${file} cart.c)
  add_test(NAME \${name} COMMAND \${name})
endforeach()
`,
  }),
];
