# A login, records with and without acknowledgement, a consumer group, and a transaction.
import sys

from confluent_kafka import Consumer, Producer

login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.username": "ann", "sasl.password": "hunter2"}
common = {"bootstrap.servers": f"127.0.0.1:{sys.argv[1]}", **login}


def send(producer, value):
    producer.produce("orders", value, "order-1")
    assert producer.flush(60) == 0


send(Producer(common), '{"password":"hunter2"}')
consumer = Consumer({**common, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
consumer.commit(consumer.poll(60), asynchronous=False)
send(Producer({**common, "acks": 0}), "größe")
consumer.poll(60)

producer = Producer({**common, "transactional.id": "billing"})
producer.init_transactions()
producer.begin_transaction()
producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
producer.commit_transaction()
consumer.close()
