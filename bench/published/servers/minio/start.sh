export MINIO_UPDATE=off MINIO_BROWSER=off
exec minio server --certs-dir /tmp/certs 'http://n{1...3}:9000/data'
