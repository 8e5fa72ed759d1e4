exec tarantool /etc/server/init.lua
