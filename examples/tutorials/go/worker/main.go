// Worker prints the size of each file that the queue "jobs" names.
package main

import (
	"fmt"
	"log"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	connection, err := amqp.Dial("amqp://127.0.0.1")
	check(err)
	defer connection.Close()
	channel, err := connection.Channel()
	check(err)
	check(channel.Qos(1, 0, false))
	jobs, err := channel.Consume("jobs", "", false /* autoAck */, false, false, false, nil)
	check(err)
	for job := range jobs {
		file := string(job.Body)
		info, err := os.Stat(file)
		if err != nil {
			earlier, _ := job.Headers["x-delivery-count"].(int64)
			fmt.Println(file, "failed on attempt", earlier+1)
			check(job.Reject(true /* requeue */))
			continue
		}
		fmt.Println(file, "has", info.Size(), "bytes")
		check(job.Ack(false))
	}
	log.Fatal("the consumer was cancelled or disconnected")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
