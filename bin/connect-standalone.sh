#!/bin/sh
# The settings of the worker decide whether it is standalone.
exec "$(dirname "$(readlink -f "$0")")/connect-distributed.sh" "$@"
