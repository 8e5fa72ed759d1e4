#!/bin/sh
# Builds a release of etcd into bin/ or another folder, with Go: sh build.sh 3.5.21 [FOLDER]
set -eu
version=${1:?Give a version, such as 3.5.21.}
output=$(cd "$(dirname "$0")" && pwd)/${2:-bin}/etcd
module=$(mktemp -d)
trap 'rm -r "$module"' EXIT
cd "$module"
go mod init etcd
go get "go.etcd.io/etcd/server/v3@v$version"
CGO_ENABLED=0 GOOS=linux go build -o "$output" go.etcd.io/etcd/server/v3
