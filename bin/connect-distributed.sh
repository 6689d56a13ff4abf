#!/bin/sh
# Starts a Connect worker, under Kafka's name and with its arguments:
#   connect-distributed.sh [-daemon] worker.properties [connector.properties]*
here=$(dirname "$(readlink -f "$0")")
if [ $# -lt 1 ]; then
  echo "USAGE: $0 [-daemon] worker.properties [connector.properties]*" >&2
  exit 1
fi
case $1 in
  -daemon | --daemon)
    shift
    logs=${LOG_DIR:-$here/../logs}
    mkdir -p "$logs"
    nohup "$here/odradek" connect worker "$@" > "$logs/connect.out" 2>&1 < /dev/null &
    ;;
  *) exec "$here/odradek" connect worker "$@" ;;
esac
