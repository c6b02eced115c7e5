# Chooses the order of the further parts of `.ci/run`, which sources this file.

# Without a pull request and a stored release, the files of this many commits count as changed.
RECENT_COMMITS=20

# part_paths NAME: prints a pattern for the beginning of the paths whose defects the first parts can miss.
part_paths() {
  local containers='deploy/(Dockerfile|stack|[^/]*\.(sh|conf))|services/egress/|packages/(setup|lifecycle/src/egress|launcher/src/(stack|backup)|workspace/src/isolation/container)/'
  case $1 in
    test-swarm) echo "$containers|test/swarm/|.*\.swarm\.test\.ts|services/(docker-proxy|orchestrator/src/(docker|runtime/swarm))/" ;;
    test-compose) echo "$containers|test/compose/|docs/COMPOSE\.md|packages/launcher/src/(commands/)?compose|services/(agent-host/src/supervisor|orchestrator/src/runtime/compose)/" ;;
    test-observability) echo 'test/observability/|deploy/(prometheus|grafana)/|packages/lifecycle/src/telemetry/|.*metrics\.ts' ;;
    test-k8s) echo 'test/k8s/|deploy/k8s/|services/(pulse|reverb|agent-sim)/src/(config|main)\.ts' ;;
    test-install) echo 'test/install/|docs/tutorials/|package(-lock)?\.json|packages/devkit/(prepare|src/pack)|packages/servers/|packages/launcher/([^/]*\.mjs|src/(home|up)/)' ;;
    test-operations) echo 'test/(operations|releases/data)/|migrations/|packages/(db|launcher|setup|workspace/src/isolation/container)/|services/(pulse|orchestrator/src/runtime)/' ;;
    test-bench) echo 'test/(bench|counts)/|services/agent-sim/' ;;
    *) return 1 ;;
  esac
}

# order_parts COMMIT FILE ENTRIES: prints "CHANGED HASH ENTRY" for each entry "SECONDS NAME…". FILE lists the changed paths.
# The part with the most changed files is first. Among equal ones the commit decides, so that a slow host does not always leave out the same.
order_parts() {
  local commit=$1 file=$2 entry name paths changed
  shift 2
  for entry; do
    read -r _ name _ <<<"$entry"
    changed=$(paths=$(part_paths "$name") && grep -Ec "^($paths)" "$file") || changed=0
    echo "$changed $(git hash-object --stdin <<<"$commit $entry") $entry"
  done | LC_ALL=C sort -k1,1nr -k2,2
}

# find_base: prints the commit since which files count as changed, or nothing. A shallow clone can lack each candidate.
find_base() {
  local head base candidate target=${GITHUB_BASE_REF:-${CI_MERGE_REQUEST_TARGET_BRANCH_NAME:-${CI_COMMIT_TARGET_BRANCH:-}}}
  # The name of a stored release begins with its time, and ends with its commit.
  local releases=(test/releases/surface/releases/*.json)
  local release=${releases[${#releases[@]} - 1]%.json}
  head=$(git rev-parse HEAD 2>/dev/null) || return 0
  for candidate in ${target:+"origin/$target"} "${release##*-}" "HEAD~$RECENT_COMMITS"; do
    base=$(git merge-base "$candidate" HEAD 2>/dev/null) && [ "$base" != "$head" ] || continue
    echo "$base"
    return 0
  done
}
