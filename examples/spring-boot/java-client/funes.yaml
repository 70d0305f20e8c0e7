topics:
  - {name: events, partitions: 1}
