#!/bin/sh
# Runs a command with the installed packages first on PATH, the pinned Node among them. Called by make from
# the root of the repository; relative paths only, since the folder's name may contain spaces.
set -eu
if ! command -v node >/dev/null 2>&1 || ! command -v npm >/dev/null 2>&1; then
  echo "Node >= 26 with npm is needed: https://nodejs.org/en/download" >&2
  exit 1
fi
node packages/devkit/bootstrap.mjs
PATH="$PWD/node_modules/.bin:$PATH"
TURBO_TELEMETRY_DISABLED=1
# Node stores compiled modules here. All services load the same packages, so each start needs half the processor time.
: "${NODE_COMPILE_CACHE:=$PWD/.whoosh/cache/compiled-modules}"
# An HTTP proxy cannot reach the ports of this machine.
no_proxy="localhost,127.0.0.1,::1,${no_proxy:-${NO_PROXY:-}}"
NO_PROXY=$no_proxy
export PATH TURBO_TELEMETRY_DISABLED NODE_COMPILE_CACHE no_proxy NO_PROXY
exec "$@"
