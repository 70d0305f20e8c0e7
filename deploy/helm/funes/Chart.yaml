apiVersion: v2
name: funes
description: A replicated, partitioned commit log for Kafka, RabbitMQ, JMS, SQS, SNS, MQTT and STOMP clients
version: 1.2.0
appVersion: 1.2.0
kubeVersion: ">=1.27.0-0"
