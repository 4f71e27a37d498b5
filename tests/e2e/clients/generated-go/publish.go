// Publishes an event with the generated client: publish URL API-KEY
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"

	"generated/api"
)

func main() {
	client, err := api.NewClientWithResponses(os.Args[1], api.WithRequestEditorFn(
		func(_ context.Context, request *http.Request) error {
			request.Header.Set("X-API-Key", os.Args[2])
			return nil
		}))
	if err != nil {
		log.Fatal(err)
	}
	topic, kind := "orders", "paid"
	var body api.NewEvents
	if err := body.FromNewEvent(api.NewEvent{Topic: &topic, Type: &kind, Data: map[string]int{"total": 12}}); err != nil {
		log.Fatal(err)
	}
	answer, err := client.PublishEventsWithResponse(context.Background(), nil, body)
	if err != nil {
		log.Fatal(err)
	}
	if answer.StatusCode() != http.StatusCreated {
		log.Fatalf("%s: %s", answer.Status(), answer.Body)
	}
	fmt.Println(string(answer.Body))
}
