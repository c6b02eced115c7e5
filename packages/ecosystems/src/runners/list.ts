import { ava } from './ava/index.ts';
import { bats } from './bats/index.ts';
import { bunTest } from './bun-test/index.ts';
import { cargoTest } from './cargo-test/index.ts';
import { ctest } from './ctest/index.ts';
import { denoTest } from './deno-test/index.ts';
import { dotnetTest } from './dotnet-test/index.ts';
import { goTest } from './go-test/index.ts';
import { googletest } from './googletest/index.ts';
import { gradleTest } from './gradle-test/index.ts';
import { jest } from './jest/index.ts';
import { minitest } from './minitest/index.ts';
import { mocha } from './mocha/index.ts';
import { nodeTest } from './node-test/index.ts';
import { phpunit } from './phpunit/index.ts';
import { pytest } from './pytest/index.ts';
import { rspec } from './rspec/index.ts';
import { type Runner } from './runner.ts';
import { surefire } from './surefire/index.ts';
import { tape } from './tape/index.ts';
import { unittest } from './unittest/index.ts';
import { vitest } from './vitest/index.ts';

export const RUNNERS: readonly Runner[] = [
  nodeTest,
  tape,
  bats,
  jest,
  vitest,
  mocha,
  ava,
  bunTest,
  pytest,
  unittest,
  rspec,
  minitest,
  phpunit,
  denoTest,
  dotnetTest,
  goTest,
  cargoTest,
  surefire,
  gradleTest,
  ctest,
  googletest,
];
