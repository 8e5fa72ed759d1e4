# The messages of Kafka 2.1, before tagged fields.
import sys

from kafka import KafkaConsumer, KafkaProducer

login = {"security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": "PLAIN", "sasl_plain_username": "ann", "sasl_plain_password": "hunter2"}
common = {"bootstrap_servers": f"127.0.0.1:{sys.argv[1]}", "api_version": (2, 1), **login}
producer = KafkaProducer(**common)
producer.send("mails", b"hello", b"mail-1").get(60)
producer.close()
consumer = KafkaConsumer("mails", group_id="old", auto_offset_reset="earliest", enable_auto_commit=False, **common)
next(consumer)
consumer.commit()
consumer.close()
