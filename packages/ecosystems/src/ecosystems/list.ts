import { bun } from './bun/bun.ts';
import { cargo } from './cargo/cargo.ts';
import { cmake } from './cmake/cmake.ts';
import { dart } from './dart/dart.ts';
import { deno } from './deno/deno.ts';
import { dotnet } from './dotnet/dotnet.ts';
import { type Ecosystem, type PartialEcosystem } from './ecosystem.ts';
import { elixir } from './elixir/elixir.ts';
import { general } from './general/general.ts';
import { go } from './go/go.ts';
import { gradle } from './gradle/gradle.ts';
import { jvm } from './jvm/jvm.ts';
import { make } from './make/make.ts';
import { maven } from './maven/maven.ts';
import { native } from './native/native.ts';
import { node } from './node/node.ts';
import { npm } from './npm/npm.ts';
import { perl } from './perl/perl.ts';
import { php } from './php/php.ts';
import { pip } from './pip/pip.ts';
import { pipenv } from './pipenv/pipenv.ts';
import { pnpm } from './pnpm/pnpm.ts';
import { poetry } from './poetry/poetry.ts';
import { python } from './python/python.ts';
import { ruby } from './ruby/ruby.ts';
import { swift } from './swift/swift.ts';
import { uv } from './uv/uv.ts';
import { yarn } from './yarn/yarn.ts';
import { zig } from './zig/zig.ts';

/** The order decides between the package managers of one language, and is the order of installs and checks. */
export const ECOSYSTEMS: readonly (Ecosystem | PartialEcosystem)[] = [
  node,
  pnpm,
  yarn,
  bun,
  npm,
  deno,
  python,
  uv,
  poetry,
  pipenv,
  pip,
  go,
  cargo,
  jvm,
  maven,
  gradle,
  native,
  cmake,
  make,
  ruby,
  php,
  dotnet,
  elixir,
  swift,
  dart,
  zig,
  perl,
  general,
];

export const RECOGNISED: readonly Ecosystem[] = ECOSYSTEMS.filter((it) => 'recogniser' in it);

/** Returns one fact of all ecosystems that have it. */
export function collectFacts<Fact>(
  read: (ecosystem: PartialEcosystem) => Fact | readonly Fact[] | undefined,
): Fact[] {
  return [...new Set(ECOSYSTEMS.flatMap((ecosystem) => read(ecosystem) ?? []))];
}
