#!/bin/sh
# Builds the classes and copies their libraries into ../bin/client, which the config mounts.
set -eu
cd "$(dirname "$0")"
mvn --quiet --batch-mode compile dependency:copy-dependencies -DoutputDirectory=../bin/client
cp -R target/classes ../bin/client
