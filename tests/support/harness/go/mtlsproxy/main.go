// Command mtlsproxy terminates mutual TLS in front of a plain HTTP server.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
)

func main() {
	if len(os.Args) != 6 {
		log.Fatal("usage: mtlsproxy LISTEN_ADDRESS BACKEND_ADDRESS CERTIFICATE KEY CLIENT_CA")
	}
	listen, backend, certificate, key, clientCA := os.Args[1], os.Args[2], os.Args[3], os.Args[4], os.Args[5]
	pem, err := os.ReadFile(clientCA)
	if err != nil {
		log.Fatal(err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		log.Fatalf("%s contains no certificate", clientCA)
	}
	server := http.Server{
		Addr:      listen,
		Handler:   httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: backend}),
		TLSConfig: &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: pool},
	}
	log.Fatal(server.ListenAndServeTLS(certificate, key))
}
