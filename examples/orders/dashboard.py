"""Shows the revenue of orders that it receives over MQTT. Usage: dashboard.py URL COUNT"""

import json
import sys
from urllib.parse import urlsplit

from paho.mqtt.client import Client, MQTTMessage

totals: dict[int, int] = {}


def on_message(client: Client, _data: object, message: MQTTMessage) -> None:
    order = json.loads(message.payload)
    totals[order["id"]] = order["total"]
    print(f"revenue {sum(totals.values())} after order {order['id']}")


url = urlsplit(sys.argv[1])
client = Client()
client.on_message = on_message
client.connect(url.hostname, url.port)
client.subscribe("$queue/dashboard", qos=1)
while len(totals) < int(sys.argv[2]):
    if client.loop() != 0:
        sys.exit("the connection to Funes was closed")
client.disconnect()
