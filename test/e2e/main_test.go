//go:build e2e

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// kube is the API of the Kubernetes cluster, for all tests.
var kube client.Client

// pods watches Pods: the typed client can, and needs no scheme.
var clientset kubernetes.Interface

// settings are what the environment can change.
var settings = struct {
	root string // of the repository
	// clusterTool is the command that runs the local cluster; empty on another Kubernetes.
	clusterTool []string
	// Images of our programs. Without them, Koperator is tested as it is installed.
	managerImage, envoyManager, cruiseControlManager string
	envoyImage                                       string
	cruiseControl                                    string // of the stand-in for Cruise Control
	// Kafka, and the older Kafka that upgrades start from.
	image, version, oldImage, oldVersion string
	// kafkaClient is a folder with what is in Kafka's image: Kafka's own tools and their Java.
	kafkaClient string
	artifacts   string
	keep        bool
}{}

func TestMain(m *testing.M) {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	go cpu.record()
	if err := setUp(); err != nil {
		fmt.Fprintf(os.Stderr, "end to end tests cannot start: %v\n", err)
		os.Exit(1)
	}
	code := m.Run()
	if code == 0 {
		reportUnusedRights()
	}
	forwarded.Close()
	os.Exit(code)
}

func setUp() error {
	if err := readSettings(); err != nil {
		return err
	}
	if err := connect(); err != nil {
		return fmt.Errorf("%w\n\nRun them with `make test-e2e`", err)
	}
	begin := time.Now()
	if err := installPrograms(); err != nil {
		return fmt.Errorf("installing Koperator: %w", err)
	}
	fmt.Printf("%s run, after %s\n", strings.Join(sorted(programs()), ", "), seconds(time.Since(begin)))
	return nil
}

func readSettings() error {
	root, err := findRoot()
	if err != nil {
		return err
	}
	settings.root = root
	settings.clusterTool = strings.Fields(os.Getenv("KOPERATOR_CLUSTER"))
	for variable, setting := range map[string]*string{
		"BROKER_MANAGER_IMAGE": &settings.managerImage, "ENVOY_MANAGER_IMAGE": &settings.envoyManager,
		"CRUISECONTROL_MANAGER_IMAGE": &settings.cruiseControlManager, "CRUISE_CONTROL_IMAGE": &settings.cruiseControl,
		"ENVOY_IMAGE": &settings.envoyImage, "KAFKA_IMAGE": &settings.image, "OLD_KAFKA_IMAGE": &settings.oldImage,
		"KAFKA_CLIENT": &settings.kafkaClient,
	} {
		*setting = os.Getenv(variable)
	}
	settings.version = versionOf("KAFKA_VERSION", settings.image, "4.4.0")
	settings.oldVersion = versionOf("OLD_KAFKA_VERSION", settings.oldImage, "4.3.1")
	settings.artifacts = cmp.Or(os.Getenv("E2E_ARTIFACTS"), filepath.Join(root, "bin", "e2e-artifacts"))
	settings.keep = os.Getenv("E2E_KEEP") != ""
	return os.RemoveAll(settings.artifacts)
}

var versionTag = regexp.MustCompile(`:(4\.\d+\.\d+)[^/]*$`)

// versionOf is the version of Kafka that a variable names, or else the tag of its image.
func versionOf(variable, image, byDefault string) string {
	if tag := versionTag.FindStringSubmatch(image); tag != nil {
		byDefault = tag[1]
	}
	return cmp.Or(os.Getenv(variable), byDefault)
}

// findRoot finds the repository from wherever the tests run in it.
func findRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for ; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "config", "crd")); err == nil {
			return dir, nil
		}
		if dir == filepath.Dir(dir) {
			return "", errors.New("the tests must run somewhere inside the repository")
		}
	}
}

func connect() error {
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("finding a Kubernetes cluster: %w", err)
	}
	config.QPS, config.Burst = 100, 200
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(v1beta1.AddToScheme(scheme))
	utilruntime.Must(gatewayv1.Install(scheme))
	if kube, err = client.New(config, client.Options{Scheme: scheme}); err != nil {
		return fmt.Errorf("reaching Kubernetes at %s: %w", config.Host, err)
	}
	if clientset, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if _, err := clientset.Discovery().RESTClient().Get().AbsPath("/readyz").DoRaw(ctx); err != nil {
		return fmt.Errorf("reaching Kubernetes at %s: %w", config.Host, err)
	}
	return nil
}

// run runs a program in the repository and returns what it wrote.
func run(ctx context.Context, program ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program[0], program[1:]...)
	cmd.Dir = settings.root
	cmd.Env = append(os.Environ(), "GOWORK="+filepath.Join(settings.root, "go.work"))
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("%s: %w\n%s", strings.Join(program, " "), err, stderr.String())
	}
	return stdout.String(), nil
}

// kubectl does what a user would do by hand.
func kubectl(ctx context.Context, args ...string) (string, error) {
	return run(ctx, append([]string{"kubectl"}, args...)...)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
