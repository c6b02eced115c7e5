#!/bin/sh
# agent.sh PROGRAM: starts an agent as the only program of its container. PROGRAM is agent-host or agent-sim.
# Swarm ignores `security_opt` of a service, so this script takes away the means to gain privileges.
set -eu
own=/opt/whoosh/node/bin
# In Docker Compose, a container waits for its agent. The compiled supervisor lies beside the compiled host.
if [ "${1:-}" = supervisor ]; then
  shift
  host=$(readlink -f /opt/whoosh/app/services/agent-host/src/main.ts)
  exec "$own/node" "${host%/*}/supervisor/main.js" "$@"
fi
case "${1:-}" in
  agent-host | agent-sim) program=$1 ;;
  *) echo "agent.sh: the program must be agent-host or agent-sim, not \"${1:-}\"" >&2; exit 64 ;;
esac
# An image of a repository has /opt/whoosh, but its other files are unknown.
lacks() { echo "The image of this agent lacks $1." >&2; exit 69; }
"$own/setpriv" -- "$own/node" --version >/dev/null || lacks 'glibc 2.34 or later with libstdc++, for the processor of the agent image'
command -v git >/dev/null || lacks git
case ":$PATH:" in *:/opt/whoosh/bin:*) ;; *) export PATH="$PATH:/opt/whoosh/bin" ;; esac
export NODE_COMPILE_CACHE="${NODE_COMPILE_CACHE:-/opt/whoosh/compiled}"
# No core dumps: they would contain the agent's token. The number of processes is a limit of the container (pids).
ulimit -c 0
exec "$own/setpriv" --no-new-privs -- "$own/node" "/opt/whoosh/app/services/$program/src/main.ts"
