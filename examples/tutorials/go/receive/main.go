// Receive prints the messages of a queue. Usage: receive QUEUE
package main

import (
	"fmt"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	queue := os.Args[1]
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	_, err = channel.QueueDeclare(queue, true /* durable */, false, false, false, nil)
	check(err)
	messages, err := channel.Consume(queue, "", false /* autoAck */, false, false, false, nil)
	check(err)
	for message := range messages {
		fmt.Printf("received %s\n", message.Body)
		check(message.Ack(false))
	}
	log.Fatal("the consumer was cancelled or disconnected")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
