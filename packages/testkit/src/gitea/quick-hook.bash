#!/usr/bin/env bash
# Stands in for the start of Gitea's program in the git hooks of a push, which is most of the push's time. Like that program, it only
# reports the push to the server, which decides. Anything but a plain, accepted push goes to Gitea's own hook, with its own messages.
name=${0##*/}
own_hook=hooks/$name
[ -x "$own_hook" ] || exit 0
[ "$name" != proc-receive ] || exec "$own_hook" "$@"
[ "${GITEA_INTERNAL_PUSH:-}" != true ] || exit 0
if [ "$name" = update ]; then
  [[ $1 == refs/pull/* ]] || exit 0
  exec "$own_hook" "$@"
fi

IFS= read -r -d '' updates
hand_over() { exec "$own_hook" <<<"${updates%$'\n'}"; }
read -r old new ref <<<"$updates"
# The first push to master also changes the default branch.
[[ $updates == "$old $new $ref"$'\n' && $ref =~ ^refs/heads/[[:alnum:]/._-]+$ && $ref != refs/heads/master ]] || hand_over
[[ -n ${SSH_ORIGINAL_COMMAND:-} && ${GIT_PUSH_OPTION_COUNT:-0} == 0 && ${GITEA_REPO_IS_WIKI:-} != true ]] || hand_over

while read -r key _ value; do
  [[ $key != @(HTTP_PORT|INTERNAL_TOKEN) ]] || declare "$key=${value//\"/}"
done <"${0%/*}/../app.ini"
body="{\"OldCommitIDs\":[\"$old\"],\"NewCommitIDs\":[\"$new\"],\"RefFullNames\":[\"$ref\"],
\"UserID\":$GITEA_PUSHER_ID,\"UserName\":\"$GITEA_PUSHER_NAME\",\"PullRequestID\":${GITEA_PR_ID:-0},
\"DeployKeyID\":${GITEA_DEPLOY_KEY_ID:-0},\"ActionPerm\":${GITEA_ACTION_PERM:-0},\"PushTrigger\":\"${GITEA_PUSH_TRIGGER:-}\",
\"GitObjectDirectory\":\"${GIT_OBJECT_DIRECTORY:-}\",\"GitQuarantinePath\":\"${GIT_QUARANTINE_PATH:-}\",
\"GitAlternativeObjectDirectories\":\"${GIT_ALTERNATE_OBJECT_DIRECTORIES:-}\"}"
# The length counts bytes.
LC_ALL=C
exec 3<>"/dev/tcp/127.0.0.1/$HTTP_PORT" || hand_over
printf '%s\r\n' "POST /api/internal/hook/$name/$GITEA_REPO_USER_NAME/$GITEA_REPO_NAME HTTP/1.0" \
  "X-Gitea-Internal-Auth: Bearer $INTERNAL_TOKEN" 'Content-Type: application/json' "Content-Length: ${#body}" '' >&3
printf '%s' "$body" >&3
read -r _ status _ <&3
[ "$status" = 200 ] || hand_over
