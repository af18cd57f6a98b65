package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"koperator.dev/koperator/internal/serving"
	"koperator.dev/koperator/internal/statuspage"
)

func pageCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:     "page",
		Example: "  kubectl koperator page -A",
		Short:   "Serve the status page for your browser",
		Long: `Serve the status page for your browser. It shows racks, nodes, volumes, partitions at risk,
operations and adjustments.

The page is read-only, runs locally and uses your RBAC permissions.`,
		Args: cobra.NoArgs,
	}
	port := command.Flags().Uint16("port", 0, "Port to listen on at 127.0.0.1 (default: any free port)")
	everywhere := command.Flags().BoolP("all-namespaces", "A", false, "List clusters in all namespaces")
	command.RunE = func(command *cobra.Command, _ []string) error {
		// The page itself says what fails. The libraries would report each connection that ends.
		log.SetLogger(logr.Discard())
		klog.SetLogger(logr.Discard())
		c, err := k.connect()
		if err != nil {
			return err
		}
		if *everywhere {
			c.namespace = ""
		}
		return c.servePage(command.Context(), *port, command.OutOrStdout())
	}
	return command
}

// servePage serves under a secret path, which keeps out other local users and other sites in the browser.
func (c *connection) servePage(ctx context.Context, port uint16, out io.Writer) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return err
	}
	page := &statuspage.Page{Reader: c, Secrets: c, Kafka: c.kafkaOf, Dialer: c.forwarder, Clock: clock.RealClock{}, Namespace: c.namespace}
	secret, mux := "/"+rand.Text(), http.NewServeMux()
	mux.Handle(secret+"/", http.StripPrefix(secret, page.Handler()))
	fmt.Fprintf(out, "Open http://%s%s/ in your browser. Press Ctrl+C to stop.\n", listener.Addr(), secret)
	return serving.Run(ctx, "page", listener, mux)
}
