"""
A client program in Python for the `register` workload and a store with an HTTP API. It has no dependencies.

    clientProgram(['python3', 'examples/clients/client.py'])

Each client runs in its own process, so this program handles one operation at a time. Replace `http.client` with your
production driver.
"""
import http.client
import json
import sys

connections = {}


def request(address, method, key, body=None, headers={}):
    if address not in connections:
        connections[address] = http.client.HTTPConnection(address, timeout=4)
    connection = connections[address]
    connection.request(method, "/" + key, body, headers)
    answer = connection.getresponse()
    return answer.status, answer.read().decode()


def carry(address, action, key, value):
    if action == "read":
        status, text = request(address, "GET", key)
        return {"type": "ok", "output": None if status == 404 else json.loads(text)}
    if action == "write":
        request(address, "PUT", key, json.dumps(value))
        return {"type": "ok"}
    # cas: write only if the key has the expected value.
    expected, new = value
    status, _ = request(address, "PUT", key, json.dumps(new), {"If-Match": json.dumps(expected)})
    return {"type": "ok"} if status == 200 else {"type": "fail", "error": "precondition"}


for line in sys.stdin:
    message = json.loads(line)
    if message["type"] == "open":
        addresses = message["addresses"]
        connections.clear()
    elif message["type"] == "invoke":
        address = addresses[message["node"]]
        try:
            result = carry(address, message["action"], message["key"], message["input"])
        except ConnectionRefusedError:
            # The connection was refused, so the operation did not happen.
            result = {"type": "fail", "error": "refused"}
        except (OSError, http.client.HTTPException) as error:
            # The outcome is unknown.
            result = {"type": "info", "error": repr(error)}
        if result["type"] != "ok":
            connections.pop(address, None)
        print(json.dumps({"id": message["id"], **result}), flush=True)
