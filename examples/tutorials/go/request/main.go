// Request asks for the price of an item. Usage: request ITEM
package main

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"log"
	"os"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	_, err = channel.QueueDeclare("prices", true /* durable */, false, false, false, nil)
	check(err)
	inbox, err := channel.QueueDeclare("", false, false, true /* exclusive */, false, nil)
	check(err)
	id := make([]byte, 16)
	_, err = rand.Read(id)
	check(err)
	request := amqp.Publishing{
		ReplyTo:       inbox.Name,
		CorrelationId: hex.EncodeToString(id),
		Expiration:    "30000",
		Body:          []byte(os.Args[1]),
	}
	check(channel.PublishWithContext(context.Background(), "", "prices", false, false, request))
	replies, err := channel.Consume(inbox.Name, "", true /* autoAck */, false, false, false, nil)
	check(err)
	// Closing the channel ends the loop.
	timeout := time.AfterFunc(30*time.Second, func() { check(channel.Close()) })
	defer timeout.Stop()
	for reply := range replies {
		if reply.CorrelationId == request.CorrelationId {
			fmt.Println(string(reply.Body))
			return
		}
	}
	log.Fatal("no reply")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
