queues:
  - {name: failed}
  - {name: failed, vhost: shop}
  - {name: checkout, vhost: shop, max-length: 0, dead-letters: 'queue:failed'}
  - {name: refunds, vhost: shop, dead-letters: 'exchange:rejects'}
  - {name: payments.fifo}
  - name: mail
    amqp:
      arguments: {x-queue-type: quorum, x-message-ttl: 3600000}
exchanges:
  - {name: rejects, type: fanout}
  - {name: accounts, type: topic}
bindings:
  - {exchange: rejects, queue: failed}
  - {exchange: accounts, queue: mail, routing-key: 'user.#'}
access-rules:
  - {principal: shop, topic: plain, allow: [read, write]}
quotas:
  - {principal: shop, produce: 10MiB}
