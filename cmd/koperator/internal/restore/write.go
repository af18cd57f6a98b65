package restore

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/properties"
)

// annotationAssignedIDs is on the PVCs of a cluster whose user IDs the platform assigns.
const annotationAssignedIDs = "kafka.koperator.dev/assigned-ids"

// write fills all brokers' volumes at once. Each writer takes the name of its broker's Pod, so Kafka cannot start even if spec.stopped is reverted.
func (r *Restore) write(ctx context.Context) error {
	if err := r.stop(ctx); err != nil {
		return err
	}
	server, err := r.serve(ctx)
	if err != nil {
		return err
	}
	var writers []*corev1.Pod
	for _, id := range cluster.Brokers(r.kc) {
		writer, err := r.writer(ctx, id, server)
		if err != nil {
			return fmt.Errorf("broker %d: %w", id, err)
		}
		writers = append(writers, writer)
	}
	_, err = r.run(ctx, writers...)
	return err
}

func (r *Restore) stop(ctx context.Context) error {
	if err := r.setStopped(ctx, new(true)); err != nil {
		return err
	}
	return r.Await(ctx, func() (string, error) {
		list := &corev1.PodList{}
		err := r.Client.List(ctx, list, client.InNamespace(r.Namespace), client.MatchingLabels{v1beta1.LabelCluster: r.Cluster}, client.HasLabels{v1beta1.LabelNodeID})
		if len(list.Items) == 0 {
			return "", err
		}
		return fmt.Sprintf("Kafka to stop (%d left)", len(list.Items)), err
	})
}

// serve returns the address of a Pod that serves the backup's PVC, or nothing for S3.
func (r *Restore) serve(ctx context.Context) (string, error) {
	if r.Destination.Volume == nil {
		return "", nil
	}
	pod, err := r.clusterPod(ctx, r.Cluster+"-restore", task.Task{Kind: task.Serve})
	if err != nil {
		return "", err
	}
	all, err := r.run(ctx, pod)
	if err != nil {
		return "", err
	}
	return net.JoinHostPort(all[0].pod.Status.PodIP, fmt.Sprint(task.ServerPort)), nil
}

// writer has the volumes, the user and the placement of a broker's Pod, which its ConfigMap records.
func (r *Restore) writer(ctx context.Context, id int32, server string) (*corev1.Pod, error) {
	name, config, broker := cluster.PodName(r.Cluster, id), &corev1.ConfigMap{}, &corev1.Pod{}
	if err := r.Client.Get(ctx, r.key(name), config); err != nil {
		return nil, err
	}
	if err := json.Unmarshal([]byte(config.Data["pod.json"]), broker); err != nil {
		return nil, fmt.Errorf("reading pod.json in ConfigMap %s: %w", name, err)
	}
	settings, _ := properties.Parse(config.Data["server.properties"])
	job := task.Task{Kind: task.Write, Restore: r.state.Running.Restore, Server: server, LogDirs: strings.Split(settings["log.dirs"], ",")}
	pod, err := r.clusterPod(ctx, name, job)
	if err != nil {
		return nil, err
	}
	pod.Spec.SecurityContext, pod.Spec.NodeSelector, pod.Spec.Tolerations = broker.Spec.SecurityContext, broker.Spec.NodeSelector, broker.Spec.Tolerations
	if pod.Spec.Affinity = nil; broker.Spec.Affinity != nil {
		pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: broker.Spec.Affinity.NodeAffinity}
	}
	for _, dir := range job.LogDirs {
		if err := r.mount(ctx, pod, broker, cluster.VolumeOfLogDir(dir)); err != nil {
			return nil, err
		}
	}
	return pod, nil
}

func (r *Restore) mount(ctx context.Context, pod, broker *corev1.Pod, volume string) error {
	i := slices.IndexFunc(broker.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == "data-"+volume && v.PersistentVolumeClaim != nil })
	if i < 0 {
		return fmt.Errorf("its Pod has no PVC for volume %s", volume)
	}
	source, claim, container := broker.Spec.Volumes[i], &corev1.PersistentVolumeClaim{}, containerOf(pod)
	if err := r.Client.Get(ctx, r.key(source.PersistentVolumeClaim.ClaimName), claim); err != nil {
		return err
	}
	if security := pod.Spec.SecurityContext; security != nil && claim.Annotations[annotationAssignedIDs] != "" {
		security.RunAsUser, security.RunAsGroup, security.FSGroup = nil, nil, nil
	}
	pod.Spec.Volumes = append(pod.Spec.Volumes, source)
	container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: source.Name, MountPath: cluster.VolumePath(volume)})
	return nil
}
