package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
)

// Makes requests over HTTP/2 with Go's own client: a line [method, path, body] each; prints a status each.
func ask(url, authority string) error {
	certificate, err := os.ReadFile(authority)
	if err != nil {
		return err
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(certificate)
	client := http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{RootCAs: trusted}}}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var what [3]*string
		if err := json.Unmarshal(lines.Bytes(), &what); err != nil {
			return err
		}
		var body io.Reader
		if what[2] != nil {
			body = strings.NewReader(*what[2])
		}
		request, err := http.NewRequest(*what[0], url+*what[1], body)
		if err != nil {
			return err
		}
		request.Header.Set("Accept", "application/json")
		answer, err := client.Do(request)
		if err != nil {
			return err
		}
		io.Copy(io.Discard, answer.Body)
		answer.Body.Close()
		if answer.ProtoMajor != 2 {
			return fmt.Errorf("answered with %s", answer.Proto)
		}
		fmt.Println(answer.StatusCode)
	}
	return lines.Err()
}
