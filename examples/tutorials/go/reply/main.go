// Reply responds to requests for prices.
package main

import (
	"context"
	"fmt"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	prices := map[string]string{"tea": "3.50", "cake": "4.20"}
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	_, err = channel.QueueDeclare("prices", true /* durable */, false, false, false, nil)
	check(err)
	check(channel.Confirm(false))
	check(channel.Qos(1, 0, false))
	fmt.Println("ready")
	requests, err := channel.Consume("prices", "", false /* autoAck */, false, false, false, nil)
	check(err)
	for request := range requests {
		if request.ReplyTo != "" {
			price, found := prices[string(request.Body)]
			if !found {
				price = "unknown"
			}
			reply := amqp.Publishing{CorrelationId: request.CorrelationId, Body: []byte(price)}
			confirm, err := channel.PublishWithDeferredConfirmWithContext(
				context.Background(), "", request.ReplyTo, false, false, reply)
			check(err)
			if !confirm.Wait() {
				log.Fatal("the message was not confirmed")
			}
		}
		check(request.Ack(false))
	}
	log.Fatal("the consumer was cancelled or disconnected")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
