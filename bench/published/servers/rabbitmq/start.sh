export RABBITMQ_NODENAME=rabbit@$NODE RABBITMQ_CONFIG_FILE=/etc/server/rabbitmq.conf RABBITMQ_MNESIA_BASE=/data/mnesia
export RABBITMQ_LOGS=- RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-setcookie test' LANG=C.UTF-8
exec rabbitmq-server
