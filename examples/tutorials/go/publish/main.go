// Publish sends an event to the exchange "shop". Usage: publish KEY MESSAGE
package main

import (
	"context"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	key, message := os.Args[1], os.Args[2]
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	check(channel.ExchangeDeclare("shop", "topic", true /* durable */, false, false, false, nil))
	check(channel.Confirm(false))
	confirm, err := channel.PublishWithDeferredConfirmWithContext(
		context.Background(), "shop", key, false, false, amqp.Publishing{Body: []byte(message)})
	check(err)
	if !confirm.Wait() {
		log.Fatal("the message was not confirmed")
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
