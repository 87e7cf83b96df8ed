// Responds to every request with the same bytes, on one processor, at little more than the cost of the system calls. A server
// on Node is slower than the fastest clients. Prints its ports, and ends when its input does.
package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
)

func main() {
	runtime.GOMAXPROCS(1)
	pair := must(tls.X509KeyPair([]byte(os.Getenv("CERT")), []byte(os.Getenv("KEY"))))
	plain := must(net.Listen("tcp", "127.0.0.1:0"))
	secure := must(tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}}))
	response := []byte(os.Getenv("RESPONSE"))
	go accept(plain, response)
	go accept(secure, response)
	fmt.Println(plain.Addr(), secure.Addr())
	io.Copy(io.Discard, os.Stdin)
}

func accept(listener net.Listener, response []byte) {
	for {
		go serve(must(listener.Accept()), response)
	}
}

func serve(connection net.Conn, response []byte) {
	defer connection.Close()
	request := make([]byte, 4096)
	for {
		length, err := connection.Read(request)
		if err != nil {
			return
		}
		if request[length-1] == '\n' {
			connection.Write(response)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
