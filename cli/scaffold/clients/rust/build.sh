#!/bin/sh
# Builds a static program for Linux into ../bin, which the config mounts. On another system, run this in a container.
set -eu
cd "$(dirname "$0")"
target=$(uname -m)-unknown-linux-gnu
RUSTFLAGS='-C target-feature=+crt-static' cargo build --target "$target" --target-dir target
mkdir -p ../bin
cp "target/$target/debug/client" ../bin/client
