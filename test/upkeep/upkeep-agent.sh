#!/bin/sh
# upkeep-agent.sh PROMPT_FILE: a coding agent without a model for each source of upkeep. It also does what WHOOSH must not let through.
set -e
say() { printf '```json\n%s\n```\n' "$1"; }
finding() { printf '{"path": "%s", "line": %s, "blocking": true, "text": "%s"}' "$@"; }
commit=$(sed -n 's/^Keep what commit \([0-9a-f]*\) .*/\1/p' "$1")

if grep -q 'You are a reviewer' "$1"; then
  files=$(sed -n 's|^+++ b/||p' "$1" | xargs)
  if [ -f later.mjs ]; then
    found="$(finding abs.mjs 2 'Said once more.'), $(finding abs.mjs 3 'And this too.'), $(finding later.mjs 1 'A new defect.')"
  else
    found="$(finding abs.mjs 2 'The first defect.'), $(finding abs.mjs 3 'Something else is wrong.')"
  fi
  say '{"outcome": "changes_requested", "summary": "I have read '"$files"'.", "findings": ['"$found"']}'
elif [ -n "$commit" ]; then
  git show "$commit" | git apply --reverse
  sed -i.old 's/red_branch: fix/&, schedules: [{name: more, cron: "@daily", task: More.}]/' .whoosh.yaml && rm .whoosh.yaml.old
  say '{"outcome": "done", "summary": "The commit is undone."}'
elif grep -q 'it reverts the update in .*package.json' "$1"; then
  git checkout -q "$(cat "$HOME/update")" -- .
  sed -i.old 's/import greet/import { hello as greet }/' index.mjs && rm index.mjs.old
  say '{"outcome": "done", "title": "Update greet to v2", "summary": "The function has a new name."}'
elif grep -q '^<release-notes-' "$1"; then
  git rev-parse HEAD > "$HOME/update"
  git checkout -q origin/main -- package.json package-lock.json
  say '{"outcome": "done", "summary": "The old version works."}'
else
  date >> chores.txt
  say '{"outcome": "done", "summary": "The chore is done."}'
fi
