package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// What the demo makes.
const (
	systemNamespace = "koperator-system"
	namespace       = "kafka"
	clusterName     = "demo"
	// label marks what the demo itself has made, and down may remove.
	label = "koperator.dev/demo"
)

// demo is one run.
type demo struct {
	root               string // of the repository
	images             []*programImage
	kafkaImage         string
	envoyImage         string
	cruiseControlImage string

	kube      client.Client
	clientset kubernetes.Interface
	host      string
	begin     time.Time
	// denies: it was this run that made the namespace deny connections by default.
	denies bool
	// hasAddedListeners: it was this run that restarted the brokers for external access.
	hasAddedListeners bool
	// hasLeftConsumerBehind: it was this run that started the lagging consumer.
	hasLeftConsumerBehind bool
}

const (
	brokerManager        = "broker-manager"
	cruiseControlManager = "cruisecontrol-manager"
	envoyManager         = "envoy-manager"
)

// programImage is one of Koperator's programs, and the variable that says which image it is in.
type programImage struct {
	program, variable, image string
	// built gets the result of DEMO_BUILD. It is nil if the program needs no build.
	built chan built
}

// programImages are in the order in which the demo needs them.
func programImages() []*programImage {
	list := []*programImage{
		{program: brokerManager, variable: "BROKER_MANAGER_IMAGE"},
		{program: cruiseControlManager, variable: "CRUISECONTROL_MANAGER_IMAGE"},
		{program: envoyManager, variable: "ENVOY_MANAGER_IMAGE"},
	}
	for _, p := range list {
		p.image = os.Getenv(p.variable)
	}
	return list
}

// connect finds the repository and the cluster, and says clearly if there is none.
func connect(ctx context.Context) (*demo, error) {
	d := &demo{
		images: programImages(), kafkaImage: os.Getenv("KAFKA_IMAGE"), envoyImage: os.Getenv("ENVOY_IMAGE"),
		cruiseControlImage: os.Getenv("CRUISE_CONTROL_IMAGE"), begin: time.Now(),
	}
	if begin, err := strconv.ParseInt(os.Getenv("DEMO_BEGIN"), 10, 64); err == nil {
		d.begin = time.Unix(begin, 0)
	}
	var err error
	if d.root, err = findRoot(); err != nil {
		return nil, err
	}
	if _, err := exec.LookPath("kubectl"); err != nil {
		return nil, errors.New("kubectl is not installed: install it, or run `make demo`, which provides one")
	}
	config, err := ctrl.GetConfig()
	if err != nil {
		return nil, fmt.Errorf("finding a Kubernetes cluster (`make demo` without CONTEXT starts one): %w", err)
	}
	config.QPS, config.Burst = 50, 100
	d.host = config.Host
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(v1beta1.AddToScheme(scheme))
	if d.clientset, err = kubernetes.NewForConfig(config); err != nil {
		return nil, fmt.Errorf("making a client: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if _, err := d.clientset.Discovery().RESTClient().Get().AbsPath("/readyz").DoRaw(ctx); err != nil {
		return nil, fmt.Errorf("reaching Kubernetes at %s (`make demo` without CONTEXT starts one): %w", config.Host, err)
	}
	if d.kube, err = client.New(config, client.Options{Scheme: scheme}); err != nil {
		return nil, fmt.Errorf("making a client: %w", err)
	}
	return d, nil
}

// findRoot finds the repository from wherever the demo is started in it.
func findRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "config", "default")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("run the demo somewhere inside the repository")
}

// requireImage refuses to guess an image: one that does not exist would only leave Pods that wait.
func (d *demo) requireImage(variable, image string) error {
	if image != "" {
		return nil
	}
	return fmt.Errorf("%s is not set: name an image that the cluster at %s can pull, or let "+
		"`make demo CONTEXT=name REGISTRY=registry.example.com/team` build and push it", variable, d.host)
}

// kubectl does what a user would do by hand, and returns what it says.
func (d *demo) kubectl(ctx context.Context, stdin string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "kubectl", args...)
	cmd.Dir = d.root
	cmd.Stdin = strings.NewReader(stdin)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("kubectl %s: %w\n%s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return stdout.String(), nil
}

// await asks until done says so, or the time is over: then the last words of done are the error.
func await(ctx context.Context, limit time.Duration, what string, done func(context.Context) (string, bool)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	said := ""
	for {
		text, ok := done(ctx)
		if ok {
			return nil
		}
		if ctx.Err() == nil {
			said = text
		}
		if time.Since(lastOutput) > longestSilence {
			fmt.Printf("    waiting for %s\n", what)
			lastOutput = time.Now()
		}
		select {
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return errors.New("interrupted. To continue, run: " + makeHint("demo"))
			}
			return fmt.Errorf("waited %s for %s: %s", limit, what, said)
		case <-time.After(time.Second):
		}
	}
}
