#!/bin/sh
# reviewing-agent.sh PROMPT_FILE: as `script-agent.sh`. As a reviewer it blocks a line UNFINISHED in `notes.txt`, and it repairs such a finding.
say() { printf '```json\n%s\n```\n' "$1"; }
if grep -q 'You are a reviewer' "$1" && line=$(grep -n UNFINISHED notes.txt); then
  say '{"outcome": "changes_requested", "summary": "One defect.", "findings": [{"path": "notes.txt", "line": '"${line%%:*}"', "blocking": true, "text": "Finish this."}]}'
elif grep -q '^Point 9001 ' "$1"; then
  printf 'A new first line\none\ntwo\n' > notes.txt
  say '{"outcome": "done", "summary": "Finished.", "answers": [{"feedback": 9001, "answer": "fixed", "text": "It is finished now."}]}'
else
  exec "$(dirname "$0")/script-agent.sh" "$1"
fi
