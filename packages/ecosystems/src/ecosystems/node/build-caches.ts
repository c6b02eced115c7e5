/**
 * The caches of Turborepo and Nx are left out. They hold the results of tests, and are only right when each task declares all of its inputs
 * and outputs. So is what tsc has emitted, because it keeps the files of deleted sources.
 */
import { type BuildCacheFacts } from '../ecosystem.ts';

/** Transformers and their plugins can read these files without adding them to their keys. */
const inputs =
  /(?:^|\/)(?:package\.json|[\w-]+[.-]lock(?:\.\w+|b)?|\.env[^/]*|\.(?:babel|swc|browserslist)rc[^/]*|[jt]sconfig[^/]*\.json|[^/]*(?:\.config|[Tt]ransform(?:er)?)\.\w+|[^/]+\.(?:graphql|gql|patch))$/;

/** Some tools take a file with a known time for unchanged. No other checkout has that time, unless a command of the repository sets it. */
const REQUIRE_NEW_TIMES = `if [ -n "$(cd "$CHECKOUT" && git ls-files -z | xargs -0 sh -c 'for path; do set -- "$@" "./$path"; shift; done; find "$@" -prune -mtime +0' sh 2>/dev/null)" ]; then echo 'A command has set the times of tracked files.'; exit 1; fi`;

/** The runner of Jest passes this folder. Its map of files and its order of tests go, and the transformed sources stay. */
const jest: BuildCacheFacts = {
  markers: ['package.json'],
  side: 'home',
  paths: ['.cache/jest'],
  inputs,
  prune: `${REQUIRE_NEW_TIMES} && rm -rf .cache/jest/haste-map-* .cache/jest/perf-cache-*`,
};

const TYPE_CHECKS = ['tsconfig.tsbuildinfo', 'node_modules/.tmp', '.next/cache/.tsbuildinfo'];

const bundlersAndTypes: BuildCacheFacts = {
  markers: ['package.json'],
  side: 'checkout',
  paths: [
    ...['babel-loader', 'webpack'].map((name) => `node_modules/.cache/${name}`),
    ...['webpack', 'swc'].map((name) => `.next/cache/${name}`),
    ...TYPE_CHECKS,
  ],
  inputs,
  // The state of tsc stays only after `--noEmit`, when it lists all files as still to emit. As an old file, it makes tsc compare contents.
  prune: `${REQUIRE_NEW_TIMES} && find ${TYPE_CHECKS.join(' ')} -type f 2>/dev/null | while read -r file; do
    if grep -q '"affectedFilesPendingEmit"' "$file" && ! grep -q '"latestChangedDtsFile"' "$file"; then touch -t 198001020000 "$file"; else rm "$file"; fi
  done`,
};

export const buildCaches: readonly BuildCacheFacts[] = [jest, bundlersAndTypes];
