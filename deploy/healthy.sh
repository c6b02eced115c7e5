#!/bin/bash
# healthy.sh [--watch] PORT [PATH]: succeeds when this container answers the request with 200. The slim images have no curl, and starting
# Node for each check would cost 0.2 s of processor time.
#
# Docker needs much more processor time to start a check than the request does. But a long interval would delay each start, because
# Engine 20.10 has no start interval. So with --watch, a check that follows a success repeats the request for two minutes, and ends at the
# first failure. Every other check answers at once.
REQUESTS=12 PAUSE_SECONDS=10 ANSWER_SECONDS=10
# Docker empties this folder when the container starts.
SUCCEEDED=/dev/shm/healthy

answers() {
  { printf 'GET %s HTTP/1.0\r\n\r\n' "${2:-/health}" >&3 && read -r -t $ANSWER_SECONDS _ status _ <&3; } 3<>"/dev/tcp/127.0.0.1/$1" &&
    [ "$status" = 200 ]
}

if [ "$1" != --watch ]; then
  answers "$@"
  exit
fi
shift
if rmdir $SUCCEEDED 2>/dev/null; then
  for ((request = 0; request < REQUESTS; request++)); do
    sleep $PAUSE_SECONDS
    answers "$@" || exit 1
  done
else
  answers "$@" || exit 1
fi
mkdir $SUCCEEDED || true
