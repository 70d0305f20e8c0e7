topics:
  - {name: orders, partitions: 5}
