topics:
  - {name: orders, partitions: 3, schema: orders-value}
schemas:
  - subject: orders-value
    versions:
      - type: json
        schema: '{"type": "object", "required": ["id"]}'
queues:
  - name: shipping
  - name: billing
exchanges:
  - {name: invoices, type: fanout}
subscriptions:
  - {exchange: invoices, queue: billing, raw: true}
