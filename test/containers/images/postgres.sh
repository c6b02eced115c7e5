#!/bin/sh
# Creates the database at the first start, then runs the command.
set -eu
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb -E UTF8 --auth-host=scram-sha-256 -U "$POSTGRES_USER" --pwfile="$POSTGRES_PASSWORD_FILE"
  echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
  echo "create database $POSTGRES_DB" | postgres --single postgres
fi
exec "$@" -c 'listen_addresses=*' -c 'unix_socket_directories='
