// Subscribe prints the events that match a pattern. Usage: subscribe QUEUE PATTERN
package main

import (
	"fmt"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	queue, pattern := os.Args[1], os.Args[2]
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	check(channel.ExchangeDeclare("shop", "topic", true /* durable */, false, false, false, nil))
	_, err = channel.QueueDeclare(queue, true /* durable */, false, false, false, nil)
	check(err)
	check(channel.QueueBind(queue, pattern, "shop", false, nil))
	fmt.Println("subscribed to", pattern)
	messages, err := channel.Consume(queue, "", false /* autoAck */, false, false, false, nil)
	check(err)
	for message := range messages {
		fmt.Printf("%s: %s\n", message.RoutingKey, message.Body)
		check(message.Ack(false))
	}
	log.Fatal("the consumer was cancelled or disconnected")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
