#!/bin/sh
# planning-agent.sh PROMPT_FILE: the agent of the upkeep tests, which also writes the plan of a task.
grep -q 'You write a short plan' "$1" || exec "${0%/*}/../../upkeep/upkeep-agent.sh" "$1"
printf '```json\n%s\n```\n' '{"outcome": "answer", "summary": "One file.", "plan": {"approach": "Write the notes.", "files": ["planned.md"], "test": "None."}}'
