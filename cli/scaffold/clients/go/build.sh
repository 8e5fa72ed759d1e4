#!/bin/sh
# Builds a static program for Linux into ../bin, which the config mounts.
set -eu
cd "$(dirname "$0")"
CGO_ENABLED=0 GOOS=linux go build -buildvcs=false -o ../bin/client .
