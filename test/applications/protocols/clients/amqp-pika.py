# Publishes without confirms, gets, transactions, a generated queue name, and heartbeats.
import sys

import pika

connection = pika.BlockingConnection(pika.URLParameters(f"amqp://ann:hunter2@127.0.0.1:{sys.argv[1]}?heartbeat=2"))
channel = connection.channel()
channel.queue_declare("jobs")
channel.basic_get("jobs")
channel.basic_publish("", "jobs", "größe", pika.BasicProperties(headers={"retries": 0, "eta": None, "task": "shop.charge"}))
connection.sleep(1.5)
method, _, _ = channel.basic_get("jobs")

replies = channel.queue_declare("", exclusive=True).method.queue
channel.tx_select()
channel.basic_publish("", replies, "undone")
channel.tx_rollback()
channel.basic_publish("", replies, "done", pika.BasicProperties(correlation_id="c1"))
channel.basic_ack(method.delivery_tag)
channel.tx_commit()
next(channel.consume(replies, auto_ack=True))
connection.close()
