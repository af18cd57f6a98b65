// Command demo shows Koperator to somebody who sees it for the first time: it installs Koperator, applies the sample
// KafkaCluster, shows how that becomes ready, sends records through it over TLS, kills a broker, restarts the controllers, restores a deleted topic,
// and adds a broker and removes it again. Then it adds external access, and lets alerts grow a volume and add a broker.
// `make demo` runs it on a Kubernetes on this machine.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"
)

const usage = `usage: go run ./test/demo COMMAND

  up       install Koperator, start a Kafka cluster, send records through it, add and remove a broker, and let alerts act;
           if the cluster exists already, only check it and send records
  down     remove what up created
  outside  send records through the load balancer; run it where clients are, outside the Kubernetes cluster
  install  only install Koperator

It uses the Kubernetes cluster that kubectl uses. These variables name images that its nodes can pull:

  BROKER_MANAGER_IMAGE         broker-manager, built from this repository
  ENVOY_MANAGER_IMAGE          envoy-manager, built from this repository
  CRUISECONTROL_MANAGER_IMAGE  cruisecontrol-manager, built from this repository
  KAFKA_IMAGE                  Kafka, with the layout of the official image
  ENVOY_IMAGE                  Envoy, behind a load balancer; without it, the official image, behind a ClusterIP Service
  CRUISE_CONTROL_IMAGE         Cruise Control; without it, the built-in rebalancer moves the data
  PROMETHEUS_IMAGE             Prometheus; without it or the next two, no metrics and no alerts
  ALERTMANAGER_IMAGE           Alertmanager
  JMX_EXPORTER_IMAGE           the JMX exporter, as docs/monitoring.md describes it

  KAFKA_CLIENT                 for outside: a directory with the contents of the Kafka image
  DEMO_OUTSIDE                 for up: the command that runs "outside" outside the Kubernetes cluster
  DEMO_BUILD                   for up: a command that builds the component $PROGRAM and prints its image; it runs after
                               the first record, for the components whose image is not set
  DEMO_BEGIN                   for up: when the preparations began, in Unix time
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctrl.SetLogger(logr.Discard())
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "\ndemo: %v\n", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	commands := map[string]func(*demo, context.Context) error{
		"up": (*demo).up, "down": (*demo).down, "outside": (*demo).outside, "install": (*demo).install,
	}
	if len(args) != 1 || commands[args[0]] == nil {
		fmt.Fprint(os.Stderr, usage)
		return errors.New("no such command")
	}
	d, err := connect(ctx)
	if err != nil {
		return err
	}
	return commands[args[0]](d, ctx)
}

// up is the demo.
func (d *demo) up(ctx context.Context) error {
	if err := d.requireImage("KAFKA_IMAGE", d.kafkaImage); err != nil {
		return err
	}
	before, err := d.snapshot(ctx)
	if err != nil {
		return err
	}
	builds, stopBuilds := context.WithCancel(ctx)
	defer stopBuilds()
	steps := []step{
		chapter("Starting Kafka"),
		d.installFirst, d.makeNamespace, d.denyByDefault, d.applyCluster, d.watchCluster,
		chapter("Sending records"),
		d.sendRecords, func(context.Context) error { return d.buildLater(builds) }, d.sendFromPod, d.crashBroker, d.restartControllers,
		chapter("Deleting a topic, and getting it back"),
		d.restoreTopic,
		chapter("Adding and removing a broker"),
		d.installLater(cruiseControlManager), d.moveData,
		chapter("Connecting through Envoy"),
		d.installLater(envoyManager), d.startMonitoring, d.addExternalListeners, d.sendFromOutside,
		chapter("Monitoring, and scaling on alerts"),
		d.leaveConsumerBehind, d.letAlertsAct, d.showLag, d.checkDashboards, d.allowByDefault,
		chapter("The cluster is yours"),
		d.readWithPlugin, d.show,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return errors.Join(err, d.allowByDefault(context.WithoutCancel(ctx)))
		}
	}
	return d.compare(ctx, before)
}

type step func(context.Context) error

func chapter(title string) step {
	return func(context.Context) error {
		heading(title)
		return nil
	}
}
