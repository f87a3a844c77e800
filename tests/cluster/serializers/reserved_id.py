"""Prints how many of some messages with this id Confluent's deserializer rejects.

Usage: reserved_id.py REGISTRY_URL ID
"""

import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext

PAYLOADS = [b"", b"\x00", b"\x06a@b\x50", b"\x00\x06a@b", b"\x02\x02", bytes(1 << 20), bytes(20 << 20)]

url, schema_id = sys.argv[1], int(sys.argv[2])
client = SchemaRegistryClient({"url": url, "timeout": 150})
assert "ReservedId" in client.get_schema(schema_id).schema_str
deserialize = AvroDeserializer(client, conf={"subject.name.strategy.type": "TOPIC"})
context = SerializationContext("orders", MessageField.VALUE)
rejected = 0
for payload in PAYLOADS:
    try:
        # The deserializer itself rejects a message that ends after the id, so each gets one more byte.
        deserialize(b"\x00" + schema_id.to_bytes(4, "big") + payload + b"\x00", context)
    except (EOFError, IndexError):
        rejected += 1
print(f"{rejected} of {len(PAYLOADS)}")
