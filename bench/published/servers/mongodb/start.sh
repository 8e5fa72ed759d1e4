exec mongod --replSet=test --dbpath=/data --bind_ip_all --oplogSize=50 --wiredTigerCacheSizeGB=0.25 --quiet
