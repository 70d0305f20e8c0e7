// Send puts messages in a queue. Usage: send QUEUE MESSAGE...
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	queue, messages := os.Args[1], os.Args[2:]
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	_, err = channel.QueueDeclare(queue, true /* durable */, false, false, false, nil)
	check(err)
	check(channel.Confirm(false))
	for _, message := range messages {
		confirm, err := channel.PublishWithDeferredConfirmWithContext(
			context.Background(), "", queue, false, false, amqp.Publishing{Body: []byte(message)})
		check(err)
		if !confirm.Wait() {
			log.Fatal("the message was not confirmed")
		}
		fmt.Println("sent", message)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
