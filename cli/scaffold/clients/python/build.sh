#!/bin/sh
# Copies the program into ../bin/client, which the config mounts, with the packages of a requirements.txt.
set -eu
cd "$(dirname "$0")"
mkdir -p ../bin/client
cp ./*.py ../bin/client
if [ -f requirements.txt ]; then python3 -m pip install --upgrade --target ../bin/client -r requirements.txt; fi
